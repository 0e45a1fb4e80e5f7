/** A row as a release may have stored it: without the fields `Later`, which came after the first one. */
export type Stored<Row, Later extends keyof Row> = Omit<Row, Later> & Partial<Pick<Row, Later>>

/** By the name of a table, the function that gives a stored row today's form. A table without one has never changed. */
export type Converters = Readonly<Record<string, (row: never) => object>>
