import { strict as assert } from 'node:assert'
import { isHeredocMark, logicalLines } from '#engine/build/dockerfile/logical-lines.js'

describe('lines of a Dockerfile', () => {
  const lines = (text: string, escape = '\\') =>
    logicalLines(text, escape).map(({ text: line, line: number, heredocs }) => [
      number,
      line,
      ...heredocs.map(({ name, content, expand }) => `${name}${expand ? '' : ' plain'}:${content}`),
    ])

  it('are joined, without comments and empty lines in between', () => {
    assert.deepEqual(lines('FROM a\r\n# no\r\n\r\nRUN b \\\r\n\r\n  # c\r\n  d\r\n'), [
      [1, 'FROM a'],
      [4, 'RUN b   d'],
    ])
    assert.deepEqual(lines('RUN a `\n b\\\nCMD c', '`'), [
      [1, 'RUN a  b\\'],
      [3, 'CMD c'],
    ])
    assert.deepEqual(lines('RUN a \\'), [[1, 'RUN a']])
    // A doubled escape character is an escaped one, which does not join lines.
    assert.deepEqual(lines('RUN a \\\\\nRUN b'), [
      [1, 'RUN a \\\\'],
      [2, 'RUN b'],
    ])
    assert.deepEqual(lines('\\\n\\\nRUN a'), [[1, 'RUN a']])
  })

  it('keep their here-documents in order', () => {
    assert.deepEqual(lines('RUN cat <<A 3<<-"B C" <<\'D\'\none\nA\n\ttwo\n\tB C\n # three\nD\nCMD x'), [
      [1, 'RUN cat <<A 3<<-"B C" <<\'D\'', 'A:one\n', 'B C plain:two\n', 'D plain: # three\n'],
      [8, 'CMD x'],
    ])
    assert.deepEqual(lines('COPY <<e /x\ne\n'), [[1, 'COPY <<e /x', 'e:']])
    assert.deepEqual(lines('onbuild run <<E\nx\nE'), [[1, 'onbuild run <<E', 'E:x\n']])
    assert.deepEqual(lines('CMD echo <<E\nENV A=<<B'), [
      [1, 'CMD echo <<E'],
      [2, 'ENV A=<<B'],
    ])
    assert.deepEqual(['<<a', '<<-a', '<<"a"', '2<<a', '<', '<<<a', 'a<<b', '<<'].map(isHeredocMark), [
      true,
      true,
      true,
      true,
      false,
      false,
      false,
      false,
    ])
    // The delimiter may follow after spaces, and lines keep their ends.
    assert.deepEqual(lines('RUN cat << E > /x\r\na\r\nE\r\n'), [[1, 'RUN cat << E > /x', 'E:a\r\n']])
    assert.deepEqual(lines('RUN cat <<\\E\nE'), [[1, 'RUN cat <<\\E', 'E:']])
    assert.deepEqual(lines('RUN echo "a << b" $((1<<2)) <<< c'), [[1, 'RUN echo "a << b" $((1<<2)) <<< c']])
    // In `<<E sh`, the document is the input of a program, not the script itself.
    assert.deepEqual(['<< E', '<<E sh'].map(isHeredocMark), [true, false])
    assert.throws(() => lines('RUN <<E\nx\n'), /parse error on line 1: unterminated heredoc: E/)
  })
})
