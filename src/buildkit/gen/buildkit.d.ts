// Written by pbts 2.7.1, checksum 45e26fd352e4806e80487d5f8660b07917bad19c2003e22cb3b364b14e5faa5a
import * as $protobuf from "protobufjs";
import Long = require("long");

/** Namespace buildkit. */
export namespace buildkit {

    /** Namespace control. */
    namespace control {

        /**
         * Properties of a Timestamp.
         * @deprecated Use buildkit.control.Timestamp.$Properties instead.
         */
        interface ITimestamp extends buildkit.control.Timestamp.$Properties {
        }

        /** Represents a Timestamp. */
        class Timestamp {

            /**
             * Constructs a new Timestamp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Timestamp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Timestamp seconds. */
            seconds: number;

            /** Timestamp nanos. */
            nanos: number;

            /**
             * Creates a new Timestamp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Timestamp instance
             */
            static create(properties: buildkit.control.Timestamp.$Shape): buildkit.control.Timestamp & buildkit.control.Timestamp.$Shape;
            static create(properties?: buildkit.control.Timestamp.$Properties): buildkit.control.Timestamp;

            /**
             * Encodes the specified Timestamp message. Does not implicitly {@link buildkit.control.Timestamp.verify|verify} messages.
             * @param message Timestamp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Timestamp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Timestamp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Timestamp & buildkit.control.Timestamp.$Shape} Timestamp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Timestamp & buildkit.control.Timestamp.$Shape;
        }

        namespace Timestamp {

            /** Properties of a Timestamp. */
            interface $Properties {

                /** Timestamp seconds */
                seconds?: (number|null);

                /** Timestamp nanos */
                nanos?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Timestamp. */
            type $Shape = buildkit.control.Timestamp.$Properties;
        }

        /**
         * Properties of a Platform.
         * @deprecated Use buildkit.control.Platform.$Properties instead.
         */
        interface IPlatform extends buildkit.control.Platform.$Properties {
        }

        /** Represents a Platform. */
        class Platform {

            /**
             * Constructs a new Platform.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Platform.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Platform architecture. */
            architecture: string;

            /** Platform os. */
            os: string;

            /** Platform variant. */
            variant: string;

            /**
             * Creates a new Platform instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Platform instance
             */
            static create(properties: buildkit.control.Platform.$Shape): buildkit.control.Platform & buildkit.control.Platform.$Shape;
            static create(properties?: buildkit.control.Platform.$Properties): buildkit.control.Platform;

            /**
             * Encodes the specified Platform message. Does not implicitly {@link buildkit.control.Platform.verify|verify} messages.
             * @param message Platform message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Platform.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Platform message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Platform & buildkit.control.Platform.$Shape} Platform
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Platform & buildkit.control.Platform.$Shape;
        }

        namespace Platform {

            /** Properties of a Platform. */
            interface $Properties {

                /** Platform architecture */
                architecture?: (string|null);

                /** Platform os */
                os?: (string|null);

                /** Platform variant */
                variant?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Platform. */
            type $Shape = buildkit.control.Platform.$Properties;
        }

        /**
         * Properties of a BuildkitVersion.
         * @deprecated Use buildkit.control.BuildkitVersion.$Properties instead.
         */
        interface IBuildkitVersion extends buildkit.control.BuildkitVersion.$Properties {
        }

        /** Represents a BuildkitVersion. */
        class BuildkitVersion {

            /**
             * Constructs a new BuildkitVersion.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildkitVersion.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildkitVersion package. */
            package: string;

            /** BuildkitVersion version. */
            version: string;

            /** BuildkitVersion revision. */
            revision: string;

            /**
             * Creates a new BuildkitVersion instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildkitVersion instance
             */
            static create(properties: buildkit.control.BuildkitVersion.$Shape): buildkit.control.BuildkitVersion & buildkit.control.BuildkitVersion.$Shape;
            static create(properties?: buildkit.control.BuildkitVersion.$Properties): buildkit.control.BuildkitVersion;

            /**
             * Encodes the specified BuildkitVersion message. Does not implicitly {@link buildkit.control.BuildkitVersion.verify|verify} messages.
             * @param message BuildkitVersion message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildkitVersion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildkitVersion message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildkitVersion & buildkit.control.BuildkitVersion.$Shape} BuildkitVersion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildkitVersion & buildkit.control.BuildkitVersion.$Shape;
        }

        namespace BuildkitVersion {

            /** Properties of a BuildkitVersion. */
            interface $Properties {

                /** BuildkitVersion package */
                "package"?: (string|null);

                /** BuildkitVersion version */
                version?: (string|null);

                /** BuildkitVersion revision */
                revision?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildkitVersion. */
            type $Shape = buildkit.control.BuildkitVersion.$Properties;
        }

        /**
         * Properties of a WorkerRecord.
         * @deprecated Use buildkit.control.WorkerRecord.$Properties instead.
         */
        interface IWorkerRecord extends buildkit.control.WorkerRecord.$Properties {
        }

        /** Represents a WorkerRecord. */
        class WorkerRecord {

            /**
             * Constructs a new WorkerRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.WorkerRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WorkerRecord id. */
            id: string;

            /** WorkerRecord labels. */
            labels: { [k: string]: string };

            /** WorkerRecord platforms. */
            platforms: buildkit.control.Platform.$Properties[];

            /** WorkerRecord buildkitVersion. */
            buildkitVersion?: (buildkit.control.BuildkitVersion.$Properties|null);

            /**
             * Creates a new WorkerRecord instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WorkerRecord instance
             */
            static create(properties: buildkit.control.WorkerRecord.$Shape): buildkit.control.WorkerRecord & buildkit.control.WorkerRecord.$Shape;
            static create(properties?: buildkit.control.WorkerRecord.$Properties): buildkit.control.WorkerRecord;

            /**
             * Encodes the specified WorkerRecord message. Does not implicitly {@link buildkit.control.WorkerRecord.verify|verify} messages.
             * @param message WorkerRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.WorkerRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WorkerRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.WorkerRecord & buildkit.control.WorkerRecord.$Shape} WorkerRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.WorkerRecord & buildkit.control.WorkerRecord.$Shape;
        }

        namespace WorkerRecord {

            /** Properties of a WorkerRecord. */
            interface $Properties {

                /** WorkerRecord id */
                id?: (string|null);

                /** WorkerRecord labels */
                labels?: ({ [k: string]: string }|null);

                /** WorkerRecord platforms */
                platforms?: (buildkit.control.Platform.$Properties[]|null);

                /** WorkerRecord buildkitVersion */
                buildkitVersion?: (buildkit.control.BuildkitVersion.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WorkerRecord. */
            type $Shape = buildkit.control.WorkerRecord.$Properties;
        }

        /**
         * Properties of a ListWorkersResponse.
         * @deprecated Use buildkit.control.ListWorkersResponse.$Properties instead.
         */
        interface IListWorkersResponse extends buildkit.control.ListWorkersResponse.$Properties {
        }

        /** Represents a ListWorkersResponse. */
        class ListWorkersResponse {

            /**
             * Constructs a new ListWorkersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.ListWorkersResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListWorkersResponse record. */
            record: buildkit.control.WorkerRecord.$Properties[];

            /**
             * Creates a new ListWorkersResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListWorkersResponse instance
             */
            static create(properties: buildkit.control.ListWorkersResponse.$Shape): buildkit.control.ListWorkersResponse & buildkit.control.ListWorkersResponse.$Shape;
            static create(properties?: buildkit.control.ListWorkersResponse.$Properties): buildkit.control.ListWorkersResponse;

            /**
             * Encodes the specified ListWorkersResponse message. Does not implicitly {@link buildkit.control.ListWorkersResponse.verify|verify} messages.
             * @param message ListWorkersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.ListWorkersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListWorkersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.ListWorkersResponse & buildkit.control.ListWorkersResponse.$Shape} ListWorkersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.ListWorkersResponse & buildkit.control.ListWorkersResponse.$Shape;
        }

        namespace ListWorkersResponse {

            /** Properties of a ListWorkersResponse. */
            interface $Properties {

                /** ListWorkersResponse record */
                record?: (buildkit.control.WorkerRecord.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListWorkersResponse. */
            type $Shape = buildkit.control.ListWorkersResponse.$Properties;
        }

        /**
         * Properties of an InfoResponse.
         * @deprecated Use buildkit.control.InfoResponse.$Properties instead.
         */
        interface IInfoResponse extends buildkit.control.InfoResponse.$Properties {
        }

        /** Represents an InfoResponse. */
        class InfoResponse {

            /**
             * Constructs a new InfoResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.InfoResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** InfoResponse buildkitVersion. */
            buildkitVersion?: (buildkit.control.BuildkitVersion.$Properties|null);

            /**
             * Creates a new InfoResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns InfoResponse instance
             */
            static create(properties: buildkit.control.InfoResponse.$Shape): buildkit.control.InfoResponse & buildkit.control.InfoResponse.$Shape;
            static create(properties?: buildkit.control.InfoResponse.$Properties): buildkit.control.InfoResponse;

            /**
             * Encodes the specified InfoResponse message. Does not implicitly {@link buildkit.control.InfoResponse.verify|verify} messages.
             * @param message InfoResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.InfoResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InfoResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.InfoResponse & buildkit.control.InfoResponse.$Shape} InfoResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.InfoResponse & buildkit.control.InfoResponse.$Shape;
        }

        namespace InfoResponse {

            /** Properties of an InfoResponse. */
            interface $Properties {

                /** InfoResponse buildkitVersion */
                buildkitVersion?: (buildkit.control.BuildkitVersion.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an InfoResponse. */
            type $Shape = buildkit.control.InfoResponse.$Properties;
        }

        /**
         * Properties of an OpMetadata.
         * @deprecated Use buildkit.control.OpMetadata.$Properties instead.
         */
        interface IOpMetadata extends buildkit.control.OpMetadata.$Properties {
        }

        /** Represents an OpMetadata. */
        class OpMetadata {

            /**
             * Constructs a new OpMetadata.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.OpMetadata.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** OpMetadata ignoreCache. */
            ignoreCache: boolean;

            /** OpMetadata description. */
            description: { [k: string]: string };

            /**
             * Creates a new OpMetadata instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OpMetadata instance
             */
            static create(properties: buildkit.control.OpMetadata.$Shape): buildkit.control.OpMetadata & buildkit.control.OpMetadata.$Shape;
            static create(properties?: buildkit.control.OpMetadata.$Properties): buildkit.control.OpMetadata;

            /**
             * Encodes the specified OpMetadata message. Does not implicitly {@link buildkit.control.OpMetadata.verify|verify} messages.
             * @param message OpMetadata message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.OpMetadata.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpMetadata message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.OpMetadata & buildkit.control.OpMetadata.$Shape} OpMetadata
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.OpMetadata & buildkit.control.OpMetadata.$Shape;
        }

        namespace OpMetadata {

            /** Properties of an OpMetadata. */
            interface $Properties {

                /** OpMetadata ignoreCache */
                ignoreCache?: (boolean|null);

                /** OpMetadata description */
                description?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OpMetadata. */
            type $Shape = buildkit.control.OpMetadata.$Properties;
        }

        /**
         * Properties of a Definition.
         * @deprecated Use buildkit.control.Definition.$Properties instead.
         */
        interface IDefinition extends buildkit.control.Definition.$Properties {
        }

        /** Represents a Definition. */
        class Definition {

            /**
             * Constructs a new Definition.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Definition.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Definition def. */
            def: Uint8Array[];

            /** Definition metadata. */
            metadata: { [k: string]: buildkit.control.OpMetadata.$Properties };

            /**
             * Creates a new Definition instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Definition instance
             */
            static create(properties: buildkit.control.Definition.$Shape): buildkit.control.Definition & buildkit.control.Definition.$Shape;
            static create(properties?: buildkit.control.Definition.$Properties): buildkit.control.Definition;

            /**
             * Encodes the specified Definition message. Does not implicitly {@link buildkit.control.Definition.verify|verify} messages.
             * @param message Definition message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Definition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Definition message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Definition & buildkit.control.Definition.$Shape} Definition
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Definition & buildkit.control.Definition.$Shape;
        }

        namespace Definition {

            /** Properties of a Definition. */
            interface $Properties {

                /** Definition def */
                def?: (Uint8Array[]|null);

                /** Definition metadata */
                metadata?: ({ [k: string]: buildkit.control.OpMetadata.$Properties }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Definition. */
            type $Shape = buildkit.control.Definition.$Properties;
        }

        /**
         * Properties of an Input.
         * @deprecated Use buildkit.control.Input.$Properties instead.
         */
        interface IInput extends buildkit.control.Input.$Properties {
        }

        /** Represents an Input. */
        class Input {

            /**
             * Constructs a new Input.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Input.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Input digest. */
            digest: string;

            /** Input index. */
            index: number;

            /**
             * Creates a new Input instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Input instance
             */
            static create(properties: buildkit.control.Input.$Shape): buildkit.control.Input & buildkit.control.Input.$Shape;
            static create(properties?: buildkit.control.Input.$Properties): buildkit.control.Input;

            /**
             * Encodes the specified Input message. Does not implicitly {@link buildkit.control.Input.verify|verify} messages.
             * @param message Input message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Input.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Input message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Input & buildkit.control.Input.$Shape} Input
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Input & buildkit.control.Input.$Shape;
        }

        namespace Input {

            /** Properties of an Input. */
            interface $Properties {

                /** Input digest */
                digest?: (string|null);

                /** Input index */
                index?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Input. */
            type $Shape = buildkit.control.Input.$Properties;
        }

        /**
         * Properties of a SourceOp.
         * @deprecated Use buildkit.control.SourceOp.$Properties instead.
         */
        interface ISourceOp extends buildkit.control.SourceOp.$Properties {
        }

        /** Represents a SourceOp. */
        class SourceOp {

            /**
             * Constructs a new SourceOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SourceOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SourceOp identifier. */
            identifier: string;

            /** SourceOp attrs. */
            attrs: { [k: string]: string };

            /**
             * Creates a new SourceOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SourceOp instance
             */
            static create(properties: buildkit.control.SourceOp.$Shape): buildkit.control.SourceOp & buildkit.control.SourceOp.$Shape;
            static create(properties?: buildkit.control.SourceOp.$Properties): buildkit.control.SourceOp;

            /**
             * Encodes the specified SourceOp message. Does not implicitly {@link buildkit.control.SourceOp.verify|verify} messages.
             * @param message SourceOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SourceOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SourceOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SourceOp & buildkit.control.SourceOp.$Shape} SourceOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SourceOp & buildkit.control.SourceOp.$Shape;
        }

        namespace SourceOp {

            /** Properties of a SourceOp. */
            interface $Properties {

                /** SourceOp identifier */
                identifier?: (string|null);

                /** SourceOp attrs */
                attrs?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SourceOp. */
            type $Shape = buildkit.control.SourceOp.$Properties;
        }

        /**
         * Properties of a NamedUserOpt.
         * @deprecated Use buildkit.control.NamedUserOpt.$Properties instead.
         */
        interface INamedUserOpt extends buildkit.control.NamedUserOpt.$Properties {
        }

        /** Represents a NamedUserOpt. */
        class NamedUserOpt {

            /**
             * Constructs a new NamedUserOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.NamedUserOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NamedUserOpt name. */
            name: string;

            /** NamedUserOpt input. */
            input: number;

            /**
             * Creates a new NamedUserOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NamedUserOpt instance
             */
            static create(properties: buildkit.control.NamedUserOpt.$Shape): buildkit.control.NamedUserOpt & buildkit.control.NamedUserOpt.$Shape;
            static create(properties?: buildkit.control.NamedUserOpt.$Properties): buildkit.control.NamedUserOpt;

            /**
             * Encodes the specified NamedUserOpt message. Does not implicitly {@link buildkit.control.NamedUserOpt.verify|verify} messages.
             * @param message NamedUserOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.NamedUserOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NamedUserOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.NamedUserOpt & buildkit.control.NamedUserOpt.$Shape} NamedUserOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.NamedUserOpt & buildkit.control.NamedUserOpt.$Shape;
        }

        namespace NamedUserOpt {

            /** Properties of a NamedUserOpt. */
            interface $Properties {

                /** NamedUserOpt name */
                name?: (string|null);

                /** NamedUserOpt input */
                input?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NamedUserOpt. */
            type $Shape = buildkit.control.NamedUserOpt.$Properties;
        }

        /**
         * Properties of a UserOpt.
         * @deprecated Use buildkit.control.UserOpt.$Properties instead.
         */
        interface IUserOpt extends buildkit.control.UserOpt.$Properties {
        }

        /** Represents a UserOpt. */
        class UserOpt {

            /**
             * Constructs a new UserOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.UserOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UserOpt byName. */
            byName?: (buildkit.control.NamedUserOpt.$Properties|null);

            /** UserOpt byId. */
            byId: number;

            /**
             * Creates a new UserOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns UserOpt instance
             */
            static create(properties: buildkit.control.UserOpt.$Shape): buildkit.control.UserOpt & buildkit.control.UserOpt.$Shape;
            static create(properties?: buildkit.control.UserOpt.$Properties): buildkit.control.UserOpt;

            /**
             * Encodes the specified UserOpt message. Does not implicitly {@link buildkit.control.UserOpt.verify|verify} messages.
             * @param message UserOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.UserOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UserOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.UserOpt & buildkit.control.UserOpt.$Shape} UserOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.UserOpt & buildkit.control.UserOpt.$Shape;
        }

        namespace UserOpt {

            /** Properties of a UserOpt. */
            interface $Properties {

                /** UserOpt byName */
                byName?: (buildkit.control.NamedUserOpt.$Properties|null);

                /** UserOpt byId */
                byId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UserOpt. */
            type $Shape = buildkit.control.UserOpt.$Properties;
        }

        /**
         * Properties of a ChownOpt.
         * @deprecated Use buildkit.control.ChownOpt.$Properties instead.
         */
        interface IChownOpt extends buildkit.control.ChownOpt.$Properties {
        }

        /** Represents a ChownOpt. */
        class ChownOpt {

            /**
             * Constructs a new ChownOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.ChownOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChownOpt user. */
            user?: (buildkit.control.UserOpt.$Properties|null);

            /** ChownOpt group. */
            group?: (buildkit.control.UserOpt.$Properties|null);

            /**
             * Creates a new ChownOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ChownOpt instance
             */
            static create(properties: buildkit.control.ChownOpt.$Shape): buildkit.control.ChownOpt & buildkit.control.ChownOpt.$Shape;
            static create(properties?: buildkit.control.ChownOpt.$Properties): buildkit.control.ChownOpt;

            /**
             * Encodes the specified ChownOpt message. Does not implicitly {@link buildkit.control.ChownOpt.verify|verify} messages.
             * @param message ChownOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.ChownOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChownOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.ChownOpt & buildkit.control.ChownOpt.$Shape} ChownOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.ChownOpt & buildkit.control.ChownOpt.$Shape;
        }

        namespace ChownOpt {

            /** Properties of a ChownOpt. */
            interface $Properties {

                /** ChownOpt user */
                user?: (buildkit.control.UserOpt.$Properties|null);

                /** ChownOpt group */
                group?: (buildkit.control.UserOpt.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChownOpt. */
            type $Shape = buildkit.control.ChownOpt.$Properties;
        }

        /**
         * Properties of a FileActionCopy.
         * @deprecated Use buildkit.control.FileActionCopy.$Properties instead.
         */
        interface IFileActionCopy extends buildkit.control.FileActionCopy.$Properties {
        }

        /** Represents a FileActionCopy. */
        class FileActionCopy {

            /**
             * Constructs a new FileActionCopy.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileActionCopy.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileActionCopy src. */
            src: string;

            /** FileActionCopy dest. */
            dest: string;

            /** FileActionCopy owner. */
            owner?: (buildkit.control.ChownOpt.$Properties|null);

            /** FileActionCopy mode. */
            mode: number;

            /** FileActionCopy followSymlink. */
            followSymlink: boolean;

            /** FileActionCopy dirCopyContents. */
            dirCopyContents: boolean;

            /** FileActionCopy unpack. */
            unpack: boolean;

            /** FileActionCopy createDestPath. */
            createDestPath: boolean;

            /** FileActionCopy allowWildcard. */
            allowWildcard: boolean;

            /** FileActionCopy allowEmptyWildcard. */
            allowEmptyWildcard: boolean;

            /** FileActionCopy timestamp. */
            timestamp: number;

            /** FileActionCopy includePatterns. */
            includePatterns: string[];

            /** FileActionCopy excludePatterns. */
            excludePatterns: string[];

            /** FileActionCopy modeStr. */
            modeStr: string;

            /**
             * Creates a new FileActionCopy instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileActionCopy instance
             */
            static create(properties: buildkit.control.FileActionCopy.$Shape): buildkit.control.FileActionCopy & buildkit.control.FileActionCopy.$Shape;
            static create(properties?: buildkit.control.FileActionCopy.$Properties): buildkit.control.FileActionCopy;

            /**
             * Encodes the specified FileActionCopy message. Does not implicitly {@link buildkit.control.FileActionCopy.verify|verify} messages.
             * @param message FileActionCopy message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileActionCopy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileActionCopy message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileActionCopy & buildkit.control.FileActionCopy.$Shape} FileActionCopy
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileActionCopy & buildkit.control.FileActionCopy.$Shape;
        }

        namespace FileActionCopy {

            /** Properties of a FileActionCopy. */
            interface $Properties {

                /** FileActionCopy src */
                src?: (string|null);

                /** FileActionCopy dest */
                dest?: (string|null);

                /** FileActionCopy owner */
                owner?: (buildkit.control.ChownOpt.$Properties|null);

                /** FileActionCopy mode */
                mode?: (number|null);

                /** FileActionCopy followSymlink */
                followSymlink?: (boolean|null);

                /** FileActionCopy dirCopyContents */
                dirCopyContents?: (boolean|null);

                /** FileActionCopy unpack */
                unpack?: (boolean|null);

                /** FileActionCopy createDestPath */
                createDestPath?: (boolean|null);

                /** FileActionCopy allowWildcard */
                allowWildcard?: (boolean|null);

                /** FileActionCopy allowEmptyWildcard */
                allowEmptyWildcard?: (boolean|null);

                /** FileActionCopy timestamp */
                timestamp?: (number|null);

                /** FileActionCopy includePatterns */
                includePatterns?: (string[]|null);

                /** FileActionCopy excludePatterns */
                excludePatterns?: (string[]|null);

                /** FileActionCopy modeStr */
                modeStr?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileActionCopy. */
            type $Shape = buildkit.control.FileActionCopy.$Properties;
        }

        /**
         * Properties of a FileActionMkFile.
         * @deprecated Use buildkit.control.FileActionMkFile.$Properties instead.
         */
        interface IFileActionMkFile extends buildkit.control.FileActionMkFile.$Properties {
        }

        /** Represents a FileActionMkFile. */
        class FileActionMkFile {

            /**
             * Constructs a new FileActionMkFile.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileActionMkFile.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileActionMkFile path. */
            path: string;

            /** FileActionMkFile mode. */
            mode: number;

            /** FileActionMkFile data. */
            data: Uint8Array;

            /** FileActionMkFile owner. */
            owner?: (buildkit.control.ChownOpt.$Properties|null);

            /** FileActionMkFile timestamp. */
            timestamp: number;

            /**
             * Creates a new FileActionMkFile instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileActionMkFile instance
             */
            static create(properties: buildkit.control.FileActionMkFile.$Shape): buildkit.control.FileActionMkFile & buildkit.control.FileActionMkFile.$Shape;
            static create(properties?: buildkit.control.FileActionMkFile.$Properties): buildkit.control.FileActionMkFile;

            /**
             * Encodes the specified FileActionMkFile message. Does not implicitly {@link buildkit.control.FileActionMkFile.verify|verify} messages.
             * @param message FileActionMkFile message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileActionMkFile.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileActionMkFile message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileActionMkFile & buildkit.control.FileActionMkFile.$Shape} FileActionMkFile
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileActionMkFile & buildkit.control.FileActionMkFile.$Shape;
        }

        namespace FileActionMkFile {

            /** Properties of a FileActionMkFile. */
            interface $Properties {

                /** FileActionMkFile path */
                path?: (string|null);

                /** FileActionMkFile mode */
                mode?: (number|null);

                /** FileActionMkFile data */
                data?: (Uint8Array|null);

                /** FileActionMkFile owner */
                owner?: (buildkit.control.ChownOpt.$Properties|null);

                /** FileActionMkFile timestamp */
                timestamp?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileActionMkFile. */
            type $Shape = buildkit.control.FileActionMkFile.$Properties;
        }

        /**
         * Properties of a FileActionMkDir.
         * @deprecated Use buildkit.control.FileActionMkDir.$Properties instead.
         */
        interface IFileActionMkDir extends buildkit.control.FileActionMkDir.$Properties {
        }

        /** Represents a FileActionMkDir. */
        class FileActionMkDir {

            /**
             * Constructs a new FileActionMkDir.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileActionMkDir.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileActionMkDir path. */
            path: string;

            /** FileActionMkDir mode. */
            mode: number;

            /** FileActionMkDir makeParents. */
            makeParents: boolean;

            /** FileActionMkDir owner. */
            owner?: (buildkit.control.ChownOpt.$Properties|null);

            /** FileActionMkDir timestamp. */
            timestamp: number;

            /**
             * Creates a new FileActionMkDir instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileActionMkDir instance
             */
            static create(properties: buildkit.control.FileActionMkDir.$Shape): buildkit.control.FileActionMkDir & buildkit.control.FileActionMkDir.$Shape;
            static create(properties?: buildkit.control.FileActionMkDir.$Properties): buildkit.control.FileActionMkDir;

            /**
             * Encodes the specified FileActionMkDir message. Does not implicitly {@link buildkit.control.FileActionMkDir.verify|verify} messages.
             * @param message FileActionMkDir message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileActionMkDir.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileActionMkDir message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileActionMkDir & buildkit.control.FileActionMkDir.$Shape} FileActionMkDir
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileActionMkDir & buildkit.control.FileActionMkDir.$Shape;
        }

        namespace FileActionMkDir {

            /** Properties of a FileActionMkDir. */
            interface $Properties {

                /** FileActionMkDir path */
                path?: (string|null);

                /** FileActionMkDir mode */
                mode?: (number|null);

                /** FileActionMkDir makeParents */
                makeParents?: (boolean|null);

                /** FileActionMkDir owner */
                owner?: (buildkit.control.ChownOpt.$Properties|null);

                /** FileActionMkDir timestamp */
                timestamp?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileActionMkDir. */
            type $Shape = buildkit.control.FileActionMkDir.$Properties;
        }

        /**
         * Properties of a FileActionRm.
         * @deprecated Use buildkit.control.FileActionRm.$Properties instead.
         */
        interface IFileActionRm extends buildkit.control.FileActionRm.$Properties {
        }

        /** Represents a FileActionRm. */
        class FileActionRm {

            /**
             * Constructs a new FileActionRm.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileActionRm.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileActionRm path. */
            path: string;

            /** FileActionRm allowNotFound. */
            allowNotFound: boolean;

            /** FileActionRm allowWildcard. */
            allowWildcard: boolean;

            /**
             * Creates a new FileActionRm instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileActionRm instance
             */
            static create(properties: buildkit.control.FileActionRm.$Shape): buildkit.control.FileActionRm & buildkit.control.FileActionRm.$Shape;
            static create(properties?: buildkit.control.FileActionRm.$Properties): buildkit.control.FileActionRm;

            /**
             * Encodes the specified FileActionRm message. Does not implicitly {@link buildkit.control.FileActionRm.verify|verify} messages.
             * @param message FileActionRm message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileActionRm.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileActionRm message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileActionRm & buildkit.control.FileActionRm.$Shape} FileActionRm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileActionRm & buildkit.control.FileActionRm.$Shape;
        }

        namespace FileActionRm {

            /** Properties of a FileActionRm. */
            interface $Properties {

                /** FileActionRm path */
                path?: (string|null);

                /** FileActionRm allowNotFound */
                allowNotFound?: (boolean|null);

                /** FileActionRm allowWildcard */
                allowWildcard?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileActionRm. */
            type $Shape = buildkit.control.FileActionRm.$Properties;
        }

        /**
         * Properties of a FileActionSymlink.
         * @deprecated Use buildkit.control.FileActionSymlink.$Properties instead.
         */
        interface IFileActionSymlink extends buildkit.control.FileActionSymlink.$Properties {
        }

        /** Represents a FileActionSymlink. */
        class FileActionSymlink {

            /**
             * Constructs a new FileActionSymlink.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileActionSymlink.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileActionSymlink oldpath. */
            oldpath: string;

            /** FileActionSymlink newpath. */
            newpath: string;

            /** FileActionSymlink owner. */
            owner?: (buildkit.control.ChownOpt.$Properties|null);

            /** FileActionSymlink timestamp. */
            timestamp: number;

            /**
             * Creates a new FileActionSymlink instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileActionSymlink instance
             */
            static create(properties: buildkit.control.FileActionSymlink.$Shape): buildkit.control.FileActionSymlink & buildkit.control.FileActionSymlink.$Shape;
            static create(properties?: buildkit.control.FileActionSymlink.$Properties): buildkit.control.FileActionSymlink;

            /**
             * Encodes the specified FileActionSymlink message. Does not implicitly {@link buildkit.control.FileActionSymlink.verify|verify} messages.
             * @param message FileActionSymlink message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileActionSymlink.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileActionSymlink message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileActionSymlink & buildkit.control.FileActionSymlink.$Shape} FileActionSymlink
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileActionSymlink & buildkit.control.FileActionSymlink.$Shape;
        }

        namespace FileActionSymlink {

            /** Properties of a FileActionSymlink. */
            interface $Properties {

                /** FileActionSymlink oldpath */
                oldpath?: (string|null);

                /** FileActionSymlink newpath */
                newpath?: (string|null);

                /** FileActionSymlink owner */
                owner?: (buildkit.control.ChownOpt.$Properties|null);

                /** FileActionSymlink timestamp */
                timestamp?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileActionSymlink. */
            type $Shape = buildkit.control.FileActionSymlink.$Properties;
        }

        /**
         * Properties of a FileAction.
         * @deprecated Use buildkit.control.FileAction.$Properties instead.
         */
        interface IFileAction extends buildkit.control.FileAction.$Properties {
        }

        /** Represents a FileAction. */
        class FileAction {

            /**
             * Constructs a new FileAction.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileAction.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileAction input. */
            input: number;

            /** FileAction secondaryInput. */
            secondaryInput: number;

            /** FileAction output. */
            output: number;

            /** FileAction copy. */
            copy?: (buildkit.control.FileActionCopy.$Properties|null);

            /** FileAction mkfile. */
            mkfile?: (buildkit.control.FileActionMkFile.$Properties|null);

            /** FileAction mkdir. */
            mkdir?: (buildkit.control.FileActionMkDir.$Properties|null);

            /** FileAction rm. */
            rm?: (buildkit.control.FileActionRm.$Properties|null);

            /** FileAction symlink. */
            symlink?: (buildkit.control.FileActionSymlink.$Properties|null);

            /**
             * Creates a new FileAction instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileAction instance
             */
            static create(properties: buildkit.control.FileAction.$Shape): buildkit.control.FileAction & buildkit.control.FileAction.$Shape;
            static create(properties?: buildkit.control.FileAction.$Properties): buildkit.control.FileAction;

            /**
             * Encodes the specified FileAction message. Does not implicitly {@link buildkit.control.FileAction.verify|verify} messages.
             * @param message FileAction message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileAction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileAction message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileAction & buildkit.control.FileAction.$Shape} FileAction
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileAction & buildkit.control.FileAction.$Shape;
        }

        namespace FileAction {

            /** Properties of a FileAction. */
            interface $Properties {

                /** FileAction input */
                input?: (number|null);

                /** FileAction secondaryInput */
                secondaryInput?: (number|null);

                /** FileAction output */
                output?: (number|null);

                /** FileAction copy */
                copy?: (buildkit.control.FileActionCopy.$Properties|null);

                /** FileAction mkfile */
                mkfile?: (buildkit.control.FileActionMkFile.$Properties|null);

                /** FileAction mkdir */
                mkdir?: (buildkit.control.FileActionMkDir.$Properties|null);

                /** FileAction rm */
                rm?: (buildkit.control.FileActionRm.$Properties|null);

                /** FileAction symlink */
                symlink?: (buildkit.control.FileActionSymlink.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileAction. */
            type $Shape = buildkit.control.FileAction.$Properties;
        }

        /**
         * Properties of a FileOp.
         * @deprecated Use buildkit.control.FileOp.$Properties instead.
         */
        interface IFileOp extends buildkit.control.FileOp.$Properties {
        }

        /** Represents a FileOp. */
        class FileOp {

            /**
             * Constructs a new FileOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.FileOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileOp actions. */
            actions: buildkit.control.FileAction.$Properties[];

            /**
             * Creates a new FileOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileOp instance
             */
            static create(properties: buildkit.control.FileOp.$Shape): buildkit.control.FileOp & buildkit.control.FileOp.$Shape;
            static create(properties?: buildkit.control.FileOp.$Properties): buildkit.control.FileOp;

            /**
             * Encodes the specified FileOp message. Does not implicitly {@link buildkit.control.FileOp.verify|verify} messages.
             * @param message FileOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.FileOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.FileOp & buildkit.control.FileOp.$Shape} FileOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.FileOp & buildkit.control.FileOp.$Shape;
        }

        namespace FileOp {

            /** Properties of a FileOp. */
            interface $Properties {

                /** FileOp actions */
                actions?: (buildkit.control.FileAction.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileOp. */
            type $Shape = buildkit.control.FileOp.$Properties;
        }

        /**
         * Properties of a HostIP.
         * @deprecated Use buildkit.control.HostIP.$Properties instead.
         */
        interface IHostIP extends buildkit.control.HostIP.$Properties {
        }

        /** Represents a HostIP. */
        class HostIP {

            /**
             * Constructs a new HostIP.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.HostIP.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HostIP host. */
            host: string;

            /** HostIP ip. */
            ip: string;

            /**
             * Creates a new HostIP instance using the specified properties.
             * @param [properties] Properties to set
             * @returns HostIP instance
             */
            static create(properties: buildkit.control.HostIP.$Shape): buildkit.control.HostIP & buildkit.control.HostIP.$Shape;
            static create(properties?: buildkit.control.HostIP.$Properties): buildkit.control.HostIP;

            /**
             * Encodes the specified HostIP message. Does not implicitly {@link buildkit.control.HostIP.verify|verify} messages.
             * @param message HostIP message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.HostIP.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HostIP message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.HostIP & buildkit.control.HostIP.$Shape} HostIP
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.HostIP & buildkit.control.HostIP.$Shape;
        }

        namespace HostIP {

            /** Properties of a HostIP. */
            interface $Properties {

                /** HostIP host */
                host?: (string|null);

                /** HostIP ip */
                ip?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HostIP. */
            type $Shape = buildkit.control.HostIP.$Properties;
        }

        /**
         * Properties of an Ulimit.
         * @deprecated Use buildkit.control.Ulimit.$Properties instead.
         */
        interface IUlimit extends buildkit.control.Ulimit.$Properties {
        }

        /** Represents an Ulimit. */
        class Ulimit {

            /**
             * Constructs a new Ulimit.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Ulimit.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Ulimit name. */
            name: string;

            /** Ulimit soft. */
            soft: number;

            /** Ulimit hard. */
            hard: number;

            /**
             * Creates a new Ulimit instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Ulimit instance
             */
            static create(properties: buildkit.control.Ulimit.$Shape): buildkit.control.Ulimit & buildkit.control.Ulimit.$Shape;
            static create(properties?: buildkit.control.Ulimit.$Properties): buildkit.control.Ulimit;

            /**
             * Encodes the specified Ulimit message. Does not implicitly {@link buildkit.control.Ulimit.verify|verify} messages.
             * @param message Ulimit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Ulimit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Ulimit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Ulimit & buildkit.control.Ulimit.$Shape} Ulimit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Ulimit & buildkit.control.Ulimit.$Shape;
        }

        namespace Ulimit {

            /** Properties of an Ulimit. */
            interface $Properties {

                /** Ulimit name */
                name?: (string|null);

                /** Ulimit soft */
                soft?: (number|null);

                /** Ulimit hard */
                hard?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Ulimit. */
            type $Shape = buildkit.control.Ulimit.$Properties;
        }

        /**
         * Properties of a ProxyEnv.
         * @deprecated Use buildkit.control.ProxyEnv.$Properties instead.
         */
        interface IProxyEnv extends buildkit.control.ProxyEnv.$Properties {
        }

        /** Represents a ProxyEnv. */
        class ProxyEnv {

            /**
             * Constructs a new ProxyEnv.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.ProxyEnv.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProxyEnv httpProxy. */
            httpProxy: string;

            /** ProxyEnv httpsProxy. */
            httpsProxy: string;

            /** ProxyEnv ftpProxy. */
            ftpProxy: string;

            /** ProxyEnv noProxy. */
            noProxy: string;

            /** ProxyEnv allProxy. */
            allProxy: string;

            /**
             * Creates a new ProxyEnv instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ProxyEnv instance
             */
            static create(properties: buildkit.control.ProxyEnv.$Shape): buildkit.control.ProxyEnv & buildkit.control.ProxyEnv.$Shape;
            static create(properties?: buildkit.control.ProxyEnv.$Properties): buildkit.control.ProxyEnv;

            /**
             * Encodes the specified ProxyEnv message. Does not implicitly {@link buildkit.control.ProxyEnv.verify|verify} messages.
             * @param message ProxyEnv message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.ProxyEnv.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProxyEnv message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.ProxyEnv & buildkit.control.ProxyEnv.$Shape} ProxyEnv
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.ProxyEnv & buildkit.control.ProxyEnv.$Shape;
        }

        namespace ProxyEnv {

            /** Properties of a ProxyEnv. */
            interface $Properties {

                /** ProxyEnv httpProxy */
                httpProxy?: (string|null);

                /** ProxyEnv httpsProxy */
                httpsProxy?: (string|null);

                /** ProxyEnv ftpProxy */
                ftpProxy?: (string|null);

                /** ProxyEnv noProxy */
                noProxy?: (string|null);

                /** ProxyEnv allProxy */
                allProxy?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProxyEnv. */
            type $Shape = buildkit.control.ProxyEnv.$Properties;
        }

        /**
         * Properties of a Meta.
         * @deprecated Use buildkit.control.Meta.$Properties instead.
         */
        interface IMeta extends buildkit.control.Meta.$Properties {
        }

        /** Represents a Meta. */
        class Meta {

            /**
             * Constructs a new Meta.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Meta.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Meta args. */
            args: string[];

            /** Meta env. */
            env: string[];

            /** Meta cwd. */
            cwd: string;

            /** Meta user. */
            user: string;

            /** Meta proxyEnv. */
            proxyEnv?: (buildkit.control.ProxyEnv.$Properties|null);

            /** Meta extraHosts. */
            extraHosts: buildkit.control.HostIP.$Properties[];

            /** Meta hostname. */
            hostname: string;

            /** Meta ulimit. */
            ulimit: buildkit.control.Ulimit.$Properties[];

            /** Meta cgroupParent. */
            cgroupParent: string;

            /** Meta validExitCodes. */
            validExitCodes: number[];

            /**
             * Creates a new Meta instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Meta instance
             */
            static create(properties: buildkit.control.Meta.$Shape): buildkit.control.Meta & buildkit.control.Meta.$Shape;
            static create(properties?: buildkit.control.Meta.$Properties): buildkit.control.Meta;

            /**
             * Encodes the specified Meta message. Does not implicitly {@link buildkit.control.Meta.verify|verify} messages.
             * @param message Meta message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Meta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Meta message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Meta & buildkit.control.Meta.$Shape} Meta
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Meta & buildkit.control.Meta.$Shape;
        }

        namespace Meta {

            /** Properties of a Meta. */
            interface $Properties {

                /** Meta args */
                args?: (string[]|null);

                /** Meta env */
                env?: (string[]|null);

                /** Meta cwd */
                cwd?: (string|null);

                /** Meta user */
                user?: (string|null);

                /** Meta proxyEnv */
                proxyEnv?: (buildkit.control.ProxyEnv.$Properties|null);

                /** Meta extraHosts */
                extraHosts?: (buildkit.control.HostIP.$Properties[]|null);

                /** Meta hostname */
                hostname?: (string|null);

                /** Meta ulimit */
                ulimit?: (buildkit.control.Ulimit.$Properties[]|null);

                /** Meta cgroupParent */
                cgroupParent?: (string|null);

                /** Meta validExitCodes */
                validExitCodes?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Meta. */
            type $Shape = buildkit.control.Meta.$Properties;
        }

        /**
         * Properties of a TmpfsOpt.
         * @deprecated Use buildkit.control.TmpfsOpt.$Properties instead.
         */
        interface ITmpfsOpt extends buildkit.control.TmpfsOpt.$Properties {
        }

        /** Represents a TmpfsOpt. */
        class TmpfsOpt {

            /**
             * Constructs a new TmpfsOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.TmpfsOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TmpfsOpt size. */
            size: number;

            /**
             * Creates a new TmpfsOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TmpfsOpt instance
             */
            static create(properties: buildkit.control.TmpfsOpt.$Shape): buildkit.control.TmpfsOpt & buildkit.control.TmpfsOpt.$Shape;
            static create(properties?: buildkit.control.TmpfsOpt.$Properties): buildkit.control.TmpfsOpt;

            /**
             * Encodes the specified TmpfsOpt message. Does not implicitly {@link buildkit.control.TmpfsOpt.verify|verify} messages.
             * @param message TmpfsOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.TmpfsOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TmpfsOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.TmpfsOpt & buildkit.control.TmpfsOpt.$Shape} TmpfsOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.TmpfsOpt & buildkit.control.TmpfsOpt.$Shape;
        }

        namespace TmpfsOpt {

            /** Properties of a TmpfsOpt. */
            interface $Properties {

                /** TmpfsOpt size */
                size?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TmpfsOpt. */
            type $Shape = buildkit.control.TmpfsOpt.$Properties;
        }

        /**
         * Properties of a CacheOpt.
         * @deprecated Use buildkit.control.CacheOpt.$Properties instead.
         */
        interface ICacheOpt extends buildkit.control.CacheOpt.$Properties {
        }

        /** Represents a CacheOpt. */
        class CacheOpt {

            /**
             * Constructs a new CacheOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.CacheOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CacheOpt id. */
            id: string;

            /** CacheOpt sharing. */
            sharing: number;

            /**
             * Creates a new CacheOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CacheOpt instance
             */
            static create(properties: buildkit.control.CacheOpt.$Shape): buildkit.control.CacheOpt & buildkit.control.CacheOpt.$Shape;
            static create(properties?: buildkit.control.CacheOpt.$Properties): buildkit.control.CacheOpt;

            /**
             * Encodes the specified CacheOpt message. Does not implicitly {@link buildkit.control.CacheOpt.verify|verify} messages.
             * @param message CacheOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.CacheOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CacheOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.CacheOpt & buildkit.control.CacheOpt.$Shape} CacheOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.CacheOpt & buildkit.control.CacheOpt.$Shape;
        }

        namespace CacheOpt {

            /** Properties of a CacheOpt. */
            interface $Properties {

                /** CacheOpt id */
                id?: (string|null);

                /** CacheOpt sharing */
                sharing?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CacheOpt. */
            type $Shape = buildkit.control.CacheOpt.$Properties;
        }

        /**
         * Properties of a SecretOpt.
         * @deprecated Use buildkit.control.SecretOpt.$Properties instead.
         */
        interface ISecretOpt extends buildkit.control.SecretOpt.$Properties {
        }

        /** Represents a SecretOpt. */
        class SecretOpt {

            /**
             * Constructs a new SecretOpt.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SecretOpt.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SecretOpt id. */
            id: string;

            /** SecretOpt uid. */
            uid: number;

            /** SecretOpt gid. */
            gid: number;

            /** SecretOpt mode. */
            mode: number;

            /** SecretOpt optional. */
            optional: boolean;

            /**
             * Creates a new SecretOpt instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SecretOpt instance
             */
            static create(properties: buildkit.control.SecretOpt.$Shape): buildkit.control.SecretOpt & buildkit.control.SecretOpt.$Shape;
            static create(properties?: buildkit.control.SecretOpt.$Properties): buildkit.control.SecretOpt;

            /**
             * Encodes the specified SecretOpt message. Does not implicitly {@link buildkit.control.SecretOpt.verify|verify} messages.
             * @param message SecretOpt message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SecretOpt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SecretOpt message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SecretOpt & buildkit.control.SecretOpt.$Shape} SecretOpt
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SecretOpt & buildkit.control.SecretOpt.$Shape;
        }

        namespace SecretOpt {

            /** Properties of a SecretOpt. */
            interface $Properties {

                /** SecretOpt id */
                id?: (string|null);

                /** SecretOpt uid */
                uid?: (number|null);

                /** SecretOpt gid */
                gid?: (number|null);

                /** SecretOpt mode */
                mode?: (number|null);

                /** SecretOpt optional */
                optional?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SecretOpt. */
            type $Shape = buildkit.control.SecretOpt.$Properties;
        }

        /**
         * Properties of a Mount.
         * @deprecated Use buildkit.control.Mount.$Properties instead.
         */
        interface IMount extends buildkit.control.Mount.$Properties {
        }

        /** Represents a Mount. */
        class Mount {

            /**
             * Constructs a new Mount.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Mount.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Mount input. */
            input: number;

            /** Mount selector. */
            selector: string;

            /** Mount dest. */
            dest: string;

            /** Mount output. */
            output: number;

            /** Mount readonly. */
            readonly: boolean;

            /** Mount mountType. */
            mountType: number;

            /** Mount tmpfsOpt. */
            tmpfsOpt?: (buildkit.control.TmpfsOpt.$Properties|null);

            /** Mount cacheOpt. */
            cacheOpt?: (buildkit.control.CacheOpt.$Properties|null);

            /** Mount secretOpt. */
            secretOpt?: (buildkit.control.SecretOpt.$Properties|null);

            /** Mount sshOpt. */
            sshOpt?: (buildkit.control.SecretOpt.$Properties|null);

            /**
             * Creates a new Mount instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Mount instance
             */
            static create(properties: buildkit.control.Mount.$Shape): buildkit.control.Mount & buildkit.control.Mount.$Shape;
            static create(properties?: buildkit.control.Mount.$Properties): buildkit.control.Mount;

            /**
             * Encodes the specified Mount message. Does not implicitly {@link buildkit.control.Mount.verify|verify} messages.
             * @param message Mount message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Mount.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Mount message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Mount & buildkit.control.Mount.$Shape} Mount
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Mount & buildkit.control.Mount.$Shape;
        }

        namespace Mount {

            /** Properties of a Mount. */
            interface $Properties {

                /** Mount input */
                input?: (number|null);

                /** Mount selector */
                selector?: (string|null);

                /** Mount dest */
                dest?: (string|null);

                /** Mount output */
                output?: (number|null);

                /** Mount readonly */
                readonly?: (boolean|null);

                /** Mount mountType */
                mountType?: (number|null);

                /** Mount tmpfsOpt */
                tmpfsOpt?: (buildkit.control.TmpfsOpt.$Properties|null);

                /** Mount cacheOpt */
                cacheOpt?: (buildkit.control.CacheOpt.$Properties|null);

                /** Mount secretOpt */
                secretOpt?: (buildkit.control.SecretOpt.$Properties|null);

                /** Mount sshOpt */
                sshOpt?: (buildkit.control.SecretOpt.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Mount. */
            type $Shape = buildkit.control.Mount.$Properties;
        }

        /**
         * Properties of a SecretEnv.
         * @deprecated Use buildkit.control.SecretEnv.$Properties instead.
         */
        interface ISecretEnv extends buildkit.control.SecretEnv.$Properties {
        }

        /** Represents a SecretEnv. */
        class SecretEnv {

            /**
             * Constructs a new SecretEnv.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SecretEnv.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SecretEnv id. */
            id: string;

            /** SecretEnv name. */
            name: string;

            /** SecretEnv optional. */
            optional: boolean;

            /**
             * Creates a new SecretEnv instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SecretEnv instance
             */
            static create(properties: buildkit.control.SecretEnv.$Shape): buildkit.control.SecretEnv & buildkit.control.SecretEnv.$Shape;
            static create(properties?: buildkit.control.SecretEnv.$Properties): buildkit.control.SecretEnv;

            /**
             * Encodes the specified SecretEnv message. Does not implicitly {@link buildkit.control.SecretEnv.verify|verify} messages.
             * @param message SecretEnv message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SecretEnv.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SecretEnv message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SecretEnv & buildkit.control.SecretEnv.$Shape} SecretEnv
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SecretEnv & buildkit.control.SecretEnv.$Shape;
        }

        namespace SecretEnv {

            /** Properties of a SecretEnv. */
            interface $Properties {

                /** SecretEnv id */
                id?: (string|null);

                /** SecretEnv name */
                name?: (string|null);

                /** SecretEnv optional */
                optional?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SecretEnv. */
            type $Shape = buildkit.control.SecretEnv.$Properties;
        }

        /**
         * Properties of a CDIDevice.
         * @deprecated Use buildkit.control.CDIDevice.$Properties instead.
         */
        interface ICDIDevice extends buildkit.control.CDIDevice.$Properties {
        }

        /** Represents a CDIDevice. */
        class CDIDevice {

            /**
             * Constructs a new CDIDevice.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.CDIDevice.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CDIDevice name. */
            name: string;

            /** CDIDevice optional. */
            optional: boolean;

            /**
             * Creates a new CDIDevice instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CDIDevice instance
             */
            static create(properties: buildkit.control.CDIDevice.$Shape): buildkit.control.CDIDevice & buildkit.control.CDIDevice.$Shape;
            static create(properties?: buildkit.control.CDIDevice.$Properties): buildkit.control.CDIDevice;

            /**
             * Encodes the specified CDIDevice message. Does not implicitly {@link buildkit.control.CDIDevice.verify|verify} messages.
             * @param message CDIDevice message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.CDIDevice.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CDIDevice message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.CDIDevice & buildkit.control.CDIDevice.$Shape} CDIDevice
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.CDIDevice & buildkit.control.CDIDevice.$Shape;
        }

        namespace CDIDevice {

            /** Properties of a CDIDevice. */
            interface $Properties {

                /** CDIDevice name */
                name?: (string|null);

                /** CDIDevice optional */
                optional?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CDIDevice. */
            type $Shape = buildkit.control.CDIDevice.$Properties;
        }

        /**
         * Properties of an ExecOp.
         * @deprecated Use buildkit.control.ExecOp.$Properties instead.
         */
        interface IExecOp extends buildkit.control.ExecOp.$Properties {
        }

        /** Represents an ExecOp. */
        class ExecOp {

            /**
             * Constructs a new ExecOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.ExecOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExecOp meta. */
            meta?: (buildkit.control.Meta.$Properties|null);

            /** ExecOp mounts. */
            mounts: buildkit.control.Mount.$Properties[];

            /** ExecOp network. */
            network: number;

            /** ExecOp security. */
            security: number;

            /** ExecOp secretenv. */
            secretenv: buildkit.control.SecretEnv.$Properties[];

            /** ExecOp cdiDevices. */
            cdiDevices: buildkit.control.CDIDevice.$Properties[];

            /**
             * Creates a new ExecOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ExecOp instance
             */
            static create(properties: buildkit.control.ExecOp.$Shape): buildkit.control.ExecOp & buildkit.control.ExecOp.$Shape;
            static create(properties?: buildkit.control.ExecOp.$Properties): buildkit.control.ExecOp;

            /**
             * Encodes the specified ExecOp message. Does not implicitly {@link buildkit.control.ExecOp.verify|verify} messages.
             * @param message ExecOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.ExecOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExecOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.ExecOp & buildkit.control.ExecOp.$Shape} ExecOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.ExecOp & buildkit.control.ExecOp.$Shape;
        }

        namespace ExecOp {

            /** Properties of an ExecOp. */
            interface $Properties {

                /** ExecOp meta */
                meta?: (buildkit.control.Meta.$Properties|null);

                /** ExecOp mounts */
                mounts?: (buildkit.control.Mount.$Properties[]|null);

                /** ExecOp network */
                network?: (number|null);

                /** ExecOp security */
                security?: (number|null);

                /** ExecOp secretenv */
                secretenv?: (buildkit.control.SecretEnv.$Properties[]|null);

                /** ExecOp cdiDevices */
                cdiDevices?: (buildkit.control.CDIDevice.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExecOp. */
            type $Shape = buildkit.control.ExecOp.$Properties;
        }

        /**
         * Properties of an IndexedInput.
         * @deprecated Use buildkit.control.IndexedInput.$Properties instead.
         */
        interface IIndexedInput extends buildkit.control.IndexedInput.$Properties {
        }

        /** Represents an IndexedInput. */
        class IndexedInput {

            /**
             * Constructs a new IndexedInput.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.IndexedInput.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IndexedInput input. */
            input: number;

            /**
             * Creates a new IndexedInput instance using the specified properties.
             * @param [properties] Properties to set
             * @returns IndexedInput instance
             */
            static create(properties: buildkit.control.IndexedInput.$Shape): buildkit.control.IndexedInput & buildkit.control.IndexedInput.$Shape;
            static create(properties?: buildkit.control.IndexedInput.$Properties): buildkit.control.IndexedInput;

            /**
             * Encodes the specified IndexedInput message. Does not implicitly {@link buildkit.control.IndexedInput.verify|verify} messages.
             * @param message IndexedInput message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.IndexedInput.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IndexedInput message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.IndexedInput & buildkit.control.IndexedInput.$Shape} IndexedInput
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.IndexedInput & buildkit.control.IndexedInput.$Shape;
        }

        namespace IndexedInput {

            /** Properties of an IndexedInput. */
            interface $Properties {

                /** IndexedInput input */
                input?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IndexedInput. */
            type $Shape = buildkit.control.IndexedInput.$Properties;
        }

        /**
         * Properties of a BuildOp.
         * @deprecated Use buildkit.control.BuildOp.$Properties instead.
         */
        interface IBuildOp extends buildkit.control.BuildOp.$Properties {
        }

        /** Represents a BuildOp. */
        class BuildOp {

            /**
             * Constructs a new BuildOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildOp builder. */
            builder: number;

            /** BuildOp inputs. */
            inputs: { [k: string]: buildkit.control.IndexedInput.$Properties };

            /** BuildOp attrs. */
            attrs: { [k: string]: string };

            /**
             * Creates a new BuildOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildOp instance
             */
            static create(properties: buildkit.control.BuildOp.$Shape): buildkit.control.BuildOp & buildkit.control.BuildOp.$Shape;
            static create(properties?: buildkit.control.BuildOp.$Properties): buildkit.control.BuildOp;

            /**
             * Encodes the specified BuildOp message. Does not implicitly {@link buildkit.control.BuildOp.verify|verify} messages.
             * @param message BuildOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildOp & buildkit.control.BuildOp.$Shape} BuildOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildOp & buildkit.control.BuildOp.$Shape;
        }

        namespace BuildOp {

            /** Properties of a BuildOp. */
            interface $Properties {

                /** BuildOp builder */
                builder?: (number|null);

                /** BuildOp inputs */
                inputs?: ({ [k: string]: buildkit.control.IndexedInput.$Properties }|null);

                /** BuildOp attrs */
                attrs?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildOp. */
            type $Shape = buildkit.control.BuildOp.$Properties;
        }

        /**
         * Properties of a MergeOp.
         * @deprecated Use buildkit.control.MergeOp.$Properties instead.
         */
        interface IMergeOp extends buildkit.control.MergeOp.$Properties {
        }

        /** Represents a MergeOp. */
        class MergeOp {

            /**
             * Constructs a new MergeOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.MergeOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MergeOp inputs. */
            inputs: buildkit.control.IndexedInput.$Properties[];

            /**
             * Creates a new MergeOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MergeOp instance
             */
            static create(properties: buildkit.control.MergeOp.$Shape): buildkit.control.MergeOp & buildkit.control.MergeOp.$Shape;
            static create(properties?: buildkit.control.MergeOp.$Properties): buildkit.control.MergeOp;

            /**
             * Encodes the specified MergeOp message. Does not implicitly {@link buildkit.control.MergeOp.verify|verify} messages.
             * @param message MergeOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.MergeOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MergeOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.MergeOp & buildkit.control.MergeOp.$Shape} MergeOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.MergeOp & buildkit.control.MergeOp.$Shape;
        }

        namespace MergeOp {

            /** Properties of a MergeOp. */
            interface $Properties {

                /** MergeOp inputs */
                inputs?: (buildkit.control.IndexedInput.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MergeOp. */
            type $Shape = buildkit.control.MergeOp.$Properties;
        }

        /**
         * Properties of a DiffOp.
         * @deprecated Use buildkit.control.DiffOp.$Properties instead.
         */
        interface IDiffOp extends buildkit.control.DiffOp.$Properties {
        }

        /** Represents a DiffOp. */
        class DiffOp {

            /**
             * Constructs a new DiffOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.DiffOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DiffOp lower. */
            lower?: (buildkit.control.IndexedInput.$Properties|null);

            /** DiffOp upper. */
            upper?: (buildkit.control.IndexedInput.$Properties|null);

            /**
             * Creates a new DiffOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DiffOp instance
             */
            static create(properties: buildkit.control.DiffOp.$Shape): buildkit.control.DiffOp & buildkit.control.DiffOp.$Shape;
            static create(properties?: buildkit.control.DiffOp.$Properties): buildkit.control.DiffOp;

            /**
             * Encodes the specified DiffOp message. Does not implicitly {@link buildkit.control.DiffOp.verify|verify} messages.
             * @param message DiffOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.DiffOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DiffOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.DiffOp & buildkit.control.DiffOp.$Shape} DiffOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.DiffOp & buildkit.control.DiffOp.$Shape;
        }

        namespace DiffOp {

            /** Properties of a DiffOp. */
            interface $Properties {

                /** DiffOp lower */
                lower?: (buildkit.control.IndexedInput.$Properties|null);

                /** DiffOp upper */
                upper?: (buildkit.control.IndexedInput.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DiffOp. */
            type $Shape = buildkit.control.DiffOp.$Properties;
        }

        /**
         * Properties of a PassthroughOp.
         * @deprecated Use buildkit.control.PassthroughOp.$Properties instead.
         */
        interface IPassthroughOp extends buildkit.control.PassthroughOp.$Properties {
        }

        /** Represents a PassthroughOp. */
        class PassthroughOp {

            /**
             * Constructs a new PassthroughOp.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.PassthroughOp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PassthroughOp outputs. */
            outputs: number[];

            /**
             * Creates a new PassthroughOp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PassthroughOp instance
             */
            static create(properties: buildkit.control.PassthroughOp.$Shape): buildkit.control.PassthroughOp & buildkit.control.PassthroughOp.$Shape;
            static create(properties?: buildkit.control.PassthroughOp.$Properties): buildkit.control.PassthroughOp;

            /**
             * Encodes the specified PassthroughOp message. Does not implicitly {@link buildkit.control.PassthroughOp.verify|verify} messages.
             * @param message PassthroughOp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.PassthroughOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PassthroughOp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.PassthroughOp & buildkit.control.PassthroughOp.$Shape} PassthroughOp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.PassthroughOp & buildkit.control.PassthroughOp.$Shape;
        }

        namespace PassthroughOp {

            /** Properties of a PassthroughOp. */
            interface $Properties {

                /** PassthroughOp outputs */
                outputs?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PassthroughOp. */
            type $Shape = buildkit.control.PassthroughOp.$Properties;
        }

        /**
         * Properties of an Op.
         * @deprecated Use buildkit.control.Op.$Properties instead.
         */
        interface IOp extends buildkit.control.Op.$Properties {
        }

        /** Represents an Op. */
        class Op {

            /**
             * Constructs a new Op.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Op.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Op inputs. */
            inputs: buildkit.control.Input.$Properties[];

            /** Op exec. */
            exec?: (buildkit.control.ExecOp.$Properties|null);

            /** Op source. */
            source?: (buildkit.control.SourceOp.$Properties|null);

            /** Op file. */
            file?: (buildkit.control.FileOp.$Properties|null);

            /** Op build. */
            build?: (buildkit.control.BuildOp.$Properties|null);

            /** Op merge. */
            merge?: (buildkit.control.MergeOp.$Properties|null);

            /** Op diff. */
            diff?: (buildkit.control.DiffOp.$Properties|null);

            /** Op passthrough. */
            passthrough?: (buildkit.control.PassthroughOp.$Properties|null);

            /** Op platform. */
            platform?: (buildkit.control.Platform.$Properties|null);

            /**
             * Creates a new Op instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Op instance
             */
            static create(properties: buildkit.control.Op.$Shape): buildkit.control.Op & buildkit.control.Op.$Shape;
            static create(properties?: buildkit.control.Op.$Properties): buildkit.control.Op;

            /**
             * Encodes the specified Op message. Does not implicitly {@link buildkit.control.Op.verify|verify} messages.
             * @param message Op message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Op.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Op message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Op & buildkit.control.Op.$Shape} Op
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Op & buildkit.control.Op.$Shape;
        }

        namespace Op {

            /** Properties of an Op. */
            interface $Properties {

                /** Op inputs */
                inputs?: (buildkit.control.Input.$Properties[]|null);

                /** Op exec */
                exec?: (buildkit.control.ExecOp.$Properties|null);

                /** Op source */
                source?: (buildkit.control.SourceOp.$Properties|null);

                /** Op file */
                file?: (buildkit.control.FileOp.$Properties|null);

                /** Op build */
                build?: (buildkit.control.BuildOp.$Properties|null);

                /** Op merge */
                merge?: (buildkit.control.MergeOp.$Properties|null);

                /** Op diff */
                diff?: (buildkit.control.DiffOp.$Properties|null);

                /** Op passthrough */
                passthrough?: (buildkit.control.PassthroughOp.$Properties|null);

                /** Op platform */
                platform?: (buildkit.control.Platform.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Op. */
            type $Shape = buildkit.control.Op.$Properties;
        }

        /**
         * Properties of an Exporter.
         * @deprecated Use buildkit.control.Exporter.$Properties instead.
         */
        interface IExporter extends buildkit.control.Exporter.$Properties {
        }

        /** Represents an Exporter. */
        class Exporter {

            /**
             * Constructs a new Exporter.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Exporter.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Exporter type. */
            type: string;

            /** Exporter attrs. */
            attrs: { [k: string]: string };

            /**
             * Creates a new Exporter instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Exporter instance
             */
            static create(properties: buildkit.control.Exporter.$Shape): buildkit.control.Exporter & buildkit.control.Exporter.$Shape;
            static create(properties?: buildkit.control.Exporter.$Properties): buildkit.control.Exporter;

            /**
             * Encodes the specified Exporter message. Does not implicitly {@link buildkit.control.Exporter.verify|verify} messages.
             * @param message Exporter message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Exporter.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Exporter message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Exporter & buildkit.control.Exporter.$Shape} Exporter
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Exporter & buildkit.control.Exporter.$Shape;
        }

        namespace Exporter {

            /** Properties of an Exporter. */
            interface $Properties {

                /** Exporter type */
                type?: (string|null);

                /** Exporter attrs */
                attrs?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Exporter. */
            type $Shape = buildkit.control.Exporter.$Properties;
        }

        /**
         * Properties of a CacheOptionsEntry.
         * @deprecated Use buildkit.control.CacheOptionsEntry.$Properties instead.
         */
        interface ICacheOptionsEntry extends buildkit.control.CacheOptionsEntry.$Properties {
        }

        /** Represents a CacheOptionsEntry. */
        class CacheOptionsEntry {

            /**
             * Constructs a new CacheOptionsEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.CacheOptionsEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CacheOptionsEntry type. */
            type: string;

            /** CacheOptionsEntry attrs. */
            attrs: { [k: string]: string };

            /**
             * Creates a new CacheOptionsEntry instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CacheOptionsEntry instance
             */
            static create(properties: buildkit.control.CacheOptionsEntry.$Shape): buildkit.control.CacheOptionsEntry & buildkit.control.CacheOptionsEntry.$Shape;
            static create(properties?: buildkit.control.CacheOptionsEntry.$Properties): buildkit.control.CacheOptionsEntry;

            /**
             * Encodes the specified CacheOptionsEntry message. Does not implicitly {@link buildkit.control.CacheOptionsEntry.verify|verify} messages.
             * @param message CacheOptionsEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.CacheOptionsEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CacheOptionsEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.CacheOptionsEntry & buildkit.control.CacheOptionsEntry.$Shape} CacheOptionsEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.CacheOptionsEntry & buildkit.control.CacheOptionsEntry.$Shape;
        }

        namespace CacheOptionsEntry {

            /** Properties of a CacheOptionsEntry. */
            interface $Properties {

                /** CacheOptionsEntry type */
                type?: (string|null);

                /** CacheOptionsEntry attrs */
                attrs?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CacheOptionsEntry. */
            type $Shape = buildkit.control.CacheOptionsEntry.$Properties;
        }

        /**
         * Properties of a CacheOptions.
         * @deprecated Use buildkit.control.CacheOptions.$Properties instead.
         */
        interface ICacheOptions extends buildkit.control.CacheOptions.$Properties {
        }

        /** Represents a CacheOptions. */
        class CacheOptions {

            /**
             * Constructs a new CacheOptions.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.CacheOptions.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CacheOptions exports. */
            exports: buildkit.control.CacheOptionsEntry.$Properties[];

            /** CacheOptions imports. */
            imports: buildkit.control.CacheOptionsEntry.$Properties[];

            /**
             * Creates a new CacheOptions instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CacheOptions instance
             */
            static create(properties: buildkit.control.CacheOptions.$Shape): buildkit.control.CacheOptions & buildkit.control.CacheOptions.$Shape;
            static create(properties?: buildkit.control.CacheOptions.$Properties): buildkit.control.CacheOptions;

            /**
             * Encodes the specified CacheOptions message. Does not implicitly {@link buildkit.control.CacheOptions.verify|verify} messages.
             * @param message CacheOptions message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.CacheOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CacheOptions message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.CacheOptions & buildkit.control.CacheOptions.$Shape} CacheOptions
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.CacheOptions & buildkit.control.CacheOptions.$Shape;
        }

        namespace CacheOptions {

            /** Properties of a CacheOptions. */
            interface $Properties {

                /** CacheOptions exports */
                exports?: (buildkit.control.CacheOptionsEntry.$Properties[]|null);

                /** CacheOptions imports */
                imports?: (buildkit.control.CacheOptionsEntry.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CacheOptions. */
            type $Shape = buildkit.control.CacheOptions.$Properties;
        }

        /**
         * Properties of a SolveRequest.
         * @deprecated Use buildkit.control.SolveRequest.$Properties instead.
         */
        interface ISolveRequest extends buildkit.control.SolveRequest.$Properties {
        }

        /** Represents a SolveRequest. */
        class SolveRequest {

            /**
             * Constructs a new SolveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SolveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SolveRequest ref. */
            ref: string;

            /** SolveRequest definition. */
            definition?: (buildkit.control.Definition.$Properties|null);

            /** SolveRequest exporterDeprecated. */
            exporterDeprecated: string;

            /** SolveRequest exporterAttrsDeprecated. */
            exporterAttrsDeprecated: { [k: string]: string };

            /** SolveRequest session. */
            session: string;

            /** SolveRequest frontend. */
            frontend: string;

            /** SolveRequest frontendAttrs. */
            frontendAttrs: { [k: string]: string };

            /** SolveRequest cache. */
            cache?: (buildkit.control.CacheOptions.$Properties|null);

            /** SolveRequest frontendInputs. */
            frontendInputs: { [k: string]: buildkit.control.Definition.$Properties };

            /** SolveRequest internal. */
            internal: boolean;

            /** SolveRequest sourcePolicy. */
            sourcePolicy: Uint8Array;

            /** SolveRequest exporters. */
            exporters: buildkit.control.Exporter.$Properties[];

            /** SolveRequest sourcePolicySession. */
            sourcePolicySession: string;

            /** SolveRequest proxyNetwork. */
            proxyNetwork: boolean;

            /**
             * Creates a new SolveRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SolveRequest instance
             */
            static create(properties: buildkit.control.SolveRequest.$Shape): buildkit.control.SolveRequest & buildkit.control.SolveRequest.$Shape;
            static create(properties?: buildkit.control.SolveRequest.$Properties): buildkit.control.SolveRequest;

            /**
             * Encodes the specified SolveRequest message. Does not implicitly {@link buildkit.control.SolveRequest.verify|verify} messages.
             * @param message SolveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SolveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SolveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SolveRequest & buildkit.control.SolveRequest.$Shape} SolveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SolveRequest & buildkit.control.SolveRequest.$Shape;
        }

        namespace SolveRequest {

            /** Properties of a SolveRequest. */
            interface $Properties {

                /** SolveRequest ref */
                ref?: (string|null);

                /** SolveRequest definition */
                definition?: (buildkit.control.Definition.$Properties|null);

                /** SolveRequest exporterDeprecated */
                exporterDeprecated?: (string|null);

                /** SolveRequest exporterAttrsDeprecated */
                exporterAttrsDeprecated?: ({ [k: string]: string }|null);

                /** SolveRequest session */
                session?: (string|null);

                /** SolveRequest frontend */
                frontend?: (string|null);

                /** SolveRequest frontendAttrs */
                frontendAttrs?: ({ [k: string]: string }|null);

                /** SolveRequest cache */
                cache?: (buildkit.control.CacheOptions.$Properties|null);

                /** SolveRequest frontendInputs */
                frontendInputs?: ({ [k: string]: buildkit.control.Definition.$Properties }|null);

                /** SolveRequest internal */
                internal?: (boolean|null);

                /** SolveRequest sourcePolicy */
                sourcePolicy?: (Uint8Array|null);

                /** SolveRequest exporters */
                exporters?: (buildkit.control.Exporter.$Properties[]|null);

                /** SolveRequest sourcePolicySession */
                sourcePolicySession?: (string|null);

                /** SolveRequest proxyNetwork */
                proxyNetwork?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SolveRequest. */
            type $Shape = buildkit.control.SolveRequest.$Properties;
        }

        /**
         * Properties of a SolveResponse.
         * @deprecated Use buildkit.control.SolveResponse.$Properties instead.
         */
        interface ISolveResponse extends buildkit.control.SolveResponse.$Properties {
        }

        /** Represents a SolveResponse. */
        class SolveResponse {

            /**
             * Constructs a new SolveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SolveResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SolveResponse exporterResponse. */
            exporterResponse: { [k: string]: string };

            /**
             * Creates a new SolveResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SolveResponse instance
             */
            static create(properties: buildkit.control.SolveResponse.$Shape): buildkit.control.SolveResponse & buildkit.control.SolveResponse.$Shape;
            static create(properties?: buildkit.control.SolveResponse.$Properties): buildkit.control.SolveResponse;

            /**
             * Encodes the specified SolveResponse message. Does not implicitly {@link buildkit.control.SolveResponse.verify|verify} messages.
             * @param message SolveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SolveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SolveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SolveResponse & buildkit.control.SolveResponse.$Shape} SolveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SolveResponse & buildkit.control.SolveResponse.$Shape;
        }

        namespace SolveResponse {

            /** Properties of a SolveResponse. */
            interface $Properties {

                /** SolveResponse exporterResponse */
                exporterResponse?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SolveResponse. */
            type $Shape = buildkit.control.SolveResponse.$Properties;
        }

        /**
         * Properties of a StatusRequest.
         * @deprecated Use buildkit.control.StatusRequest.$Properties instead.
         */
        interface IStatusRequest extends buildkit.control.StatusRequest.$Properties {
        }

        /** Represents a StatusRequest. */
        class StatusRequest {

            /**
             * Constructs a new StatusRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.StatusRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatusRequest ref. */
            ref: string;

            /**
             * Creates a new StatusRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatusRequest instance
             */
            static create(properties: buildkit.control.StatusRequest.$Shape): buildkit.control.StatusRequest & buildkit.control.StatusRequest.$Shape;
            static create(properties?: buildkit.control.StatusRequest.$Properties): buildkit.control.StatusRequest;

            /**
             * Encodes the specified StatusRequest message. Does not implicitly {@link buildkit.control.StatusRequest.verify|verify} messages.
             * @param message StatusRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.StatusRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.StatusRequest & buildkit.control.StatusRequest.$Shape} StatusRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.StatusRequest & buildkit.control.StatusRequest.$Shape;
        }

        namespace StatusRequest {

            /** Properties of a StatusRequest. */
            interface $Properties {

                /** StatusRequest ref */
                ref?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatusRequest. */
            type $Shape = buildkit.control.StatusRequest.$Properties;
        }

        /**
         * Properties of a Vertex.
         * @deprecated Use buildkit.control.Vertex.$Properties instead.
         */
        interface IVertex extends buildkit.control.Vertex.$Properties {
        }

        /** Represents a Vertex. */
        class Vertex {

            /**
             * Constructs a new Vertex.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Vertex.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Vertex digest. */
            digest: string;

            /** Vertex name. */
            name: string;

            /** Vertex cached. */
            cached: boolean;

            /** Vertex started. */
            started?: (buildkit.control.Timestamp.$Properties|null);

            /** Vertex completed. */
            completed?: (buildkit.control.Timestamp.$Properties|null);

            /** Vertex error. */
            error: string;

            /**
             * Creates a new Vertex instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Vertex instance
             */
            static create(properties: buildkit.control.Vertex.$Shape): buildkit.control.Vertex & buildkit.control.Vertex.$Shape;
            static create(properties?: buildkit.control.Vertex.$Properties): buildkit.control.Vertex;

            /**
             * Encodes the specified Vertex message. Does not implicitly {@link buildkit.control.Vertex.verify|verify} messages.
             * @param message Vertex message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Vertex.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Vertex message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Vertex & buildkit.control.Vertex.$Shape} Vertex
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Vertex & buildkit.control.Vertex.$Shape;
        }

        namespace Vertex {

            /** Properties of a Vertex. */
            interface $Properties {

                /** Vertex digest */
                digest?: (string|null);

                /** Vertex name */
                name?: (string|null);

                /** Vertex cached */
                cached?: (boolean|null);

                /** Vertex started */
                started?: (buildkit.control.Timestamp.$Properties|null);

                /** Vertex completed */
                completed?: (buildkit.control.Timestamp.$Properties|null);

                /** Vertex error */
                error?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Vertex. */
            type $Shape = buildkit.control.Vertex.$Properties;
        }

        /**
         * Properties of a VertexStatus.
         * @deprecated Use buildkit.control.VertexStatus.$Properties instead.
         */
        interface IVertexStatus extends buildkit.control.VertexStatus.$Properties {
        }

        /** Represents a VertexStatus. */
        class VertexStatus {

            /**
             * Constructs a new VertexStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.VertexStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VertexStatus id. */
            id: string;

            /** VertexStatus vertex. */
            vertex: string;

            /** VertexStatus name. */
            name: string;

            /** VertexStatus current. */
            current: number;

            /** VertexStatus total. */
            total: number;

            /** VertexStatus timestamp. */
            timestamp?: (buildkit.control.Timestamp.$Properties|null);

            /** VertexStatus started. */
            started?: (buildkit.control.Timestamp.$Properties|null);

            /** VertexStatus completed. */
            completed?: (buildkit.control.Timestamp.$Properties|null);

            /**
             * Creates a new VertexStatus instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VertexStatus instance
             */
            static create(properties: buildkit.control.VertexStatus.$Shape): buildkit.control.VertexStatus & buildkit.control.VertexStatus.$Shape;
            static create(properties?: buildkit.control.VertexStatus.$Properties): buildkit.control.VertexStatus;

            /**
             * Encodes the specified VertexStatus message. Does not implicitly {@link buildkit.control.VertexStatus.verify|verify} messages.
             * @param message VertexStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.VertexStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VertexStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.VertexStatus & buildkit.control.VertexStatus.$Shape} VertexStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.VertexStatus & buildkit.control.VertexStatus.$Shape;
        }

        namespace VertexStatus {

            /** Properties of a VertexStatus. */
            interface $Properties {

                /** VertexStatus id */
                id?: (string|null);

                /** VertexStatus vertex */
                vertex?: (string|null);

                /** VertexStatus name */
                name?: (string|null);

                /** VertexStatus current */
                current?: (number|null);

                /** VertexStatus total */
                total?: (number|null);

                /** VertexStatus timestamp */
                timestamp?: (buildkit.control.Timestamp.$Properties|null);

                /** VertexStatus started */
                started?: (buildkit.control.Timestamp.$Properties|null);

                /** VertexStatus completed */
                completed?: (buildkit.control.Timestamp.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VertexStatus. */
            type $Shape = buildkit.control.VertexStatus.$Properties;
        }

        /**
         * Properties of a VertexLog.
         * @deprecated Use buildkit.control.VertexLog.$Properties instead.
         */
        interface IVertexLog extends buildkit.control.VertexLog.$Properties {
        }

        /** Represents a VertexLog. */
        class VertexLog {

            /**
             * Constructs a new VertexLog.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.VertexLog.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VertexLog vertex. */
            vertex: string;

            /** VertexLog timestamp. */
            timestamp?: (buildkit.control.Timestamp.$Properties|null);

            /** VertexLog stream. */
            stream: number;

            /** VertexLog msg. */
            msg: Uint8Array;

            /**
             * Creates a new VertexLog instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VertexLog instance
             */
            static create(properties: buildkit.control.VertexLog.$Shape): buildkit.control.VertexLog & buildkit.control.VertexLog.$Shape;
            static create(properties?: buildkit.control.VertexLog.$Properties): buildkit.control.VertexLog;

            /**
             * Encodes the specified VertexLog message. Does not implicitly {@link buildkit.control.VertexLog.verify|verify} messages.
             * @param message VertexLog message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.VertexLog.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VertexLog message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.VertexLog & buildkit.control.VertexLog.$Shape} VertexLog
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.VertexLog & buildkit.control.VertexLog.$Shape;
        }

        namespace VertexLog {

            /** Properties of a VertexLog. */
            interface $Properties {

                /** VertexLog vertex */
                vertex?: (string|null);

                /** VertexLog timestamp */
                timestamp?: (buildkit.control.Timestamp.$Properties|null);

                /** VertexLog stream */
                stream?: (number|null);

                /** VertexLog msg */
                msg?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VertexLog. */
            type $Shape = buildkit.control.VertexLog.$Properties;
        }

        /**
         * Properties of a Position.
         * @deprecated Use buildkit.control.Position.$Properties instead.
         */
        interface IPosition extends buildkit.control.Position.$Properties {
        }

        /** Represents a Position. */
        class Position {

            /**
             * Constructs a new Position.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Position.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Position line. */
            line: number;

            /**
             * Creates a new Position instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Position instance
             */
            static create(properties: buildkit.control.Position.$Shape): buildkit.control.Position & buildkit.control.Position.$Shape;
            static create(properties?: buildkit.control.Position.$Properties): buildkit.control.Position;

            /**
             * Encodes the specified Position message. Does not implicitly {@link buildkit.control.Position.verify|verify} messages.
             * @param message Position message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Position.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Position message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Position & buildkit.control.Position.$Shape} Position
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Position & buildkit.control.Position.$Shape;
        }

        namespace Position {

            /** Properties of a Position. */
            interface $Properties {

                /** Position line */
                line?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Position. */
            type $Shape = buildkit.control.Position.$Properties;
        }

        /**
         * Properties of a Range.
         * @deprecated Use buildkit.control.Range.$Properties instead.
         */
        interface IRange extends buildkit.control.Range.$Properties {
        }

        /** Represents a Range. */
        class Range {

            /**
             * Constructs a new Range.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Range.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Range start. */
            start?: (buildkit.control.Position.$Properties|null);

            /** Range end. */
            end?: (buildkit.control.Position.$Properties|null);

            /**
             * Creates a new Range instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Range instance
             */
            static create(properties: buildkit.control.Range.$Shape): buildkit.control.Range & buildkit.control.Range.$Shape;
            static create(properties?: buildkit.control.Range.$Properties): buildkit.control.Range;

            /**
             * Encodes the specified Range message. Does not implicitly {@link buildkit.control.Range.verify|verify} messages.
             * @param message Range message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Range.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Range message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Range & buildkit.control.Range.$Shape} Range
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Range & buildkit.control.Range.$Shape;
        }

        namespace Range {

            /** Properties of a Range. */
            interface $Properties {

                /** Range start */
                start?: (buildkit.control.Position.$Properties|null);

                /** Range end */
                end?: (buildkit.control.Position.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Range. */
            type $Shape = buildkit.control.Range.$Properties;
        }

        /**
         * Properties of a SourceInfo.
         * @deprecated Use buildkit.control.SourceInfo.$Properties instead.
         */
        interface ISourceInfo extends buildkit.control.SourceInfo.$Properties {
        }

        /** Represents a SourceInfo. */
        class SourceInfo {

            /**
             * Constructs a new SourceInfo.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.SourceInfo.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SourceInfo filename. */
            filename: string;

            /** SourceInfo data. */
            data: Uint8Array;

            /** SourceInfo language. */
            language: string;

            /**
             * Creates a new SourceInfo instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SourceInfo instance
             */
            static create(properties: buildkit.control.SourceInfo.$Shape): buildkit.control.SourceInfo & buildkit.control.SourceInfo.$Shape;
            static create(properties?: buildkit.control.SourceInfo.$Properties): buildkit.control.SourceInfo;

            /**
             * Encodes the specified SourceInfo message. Does not implicitly {@link buildkit.control.SourceInfo.verify|verify} messages.
             * @param message SourceInfo message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.SourceInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SourceInfo message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.SourceInfo & buildkit.control.SourceInfo.$Shape} SourceInfo
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.SourceInfo & buildkit.control.SourceInfo.$Shape;
        }

        namespace SourceInfo {

            /** Properties of a SourceInfo. */
            interface $Properties {

                /** SourceInfo filename */
                filename?: (string|null);

                /** SourceInfo data */
                data?: (Uint8Array|null);

                /** SourceInfo language */
                language?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SourceInfo. */
            type $Shape = buildkit.control.SourceInfo.$Properties;
        }

        /**
         * Properties of a VertexWarning.
         * @deprecated Use buildkit.control.VertexWarning.$Properties instead.
         */
        interface IVertexWarning extends buildkit.control.VertexWarning.$Properties {
        }

        /** Represents a VertexWarning. */
        class VertexWarning {

            /**
             * Constructs a new VertexWarning.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.VertexWarning.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VertexWarning vertex. */
            vertex: string;

            /** VertexWarning level. */
            level: number;

            /** VertexWarning short. */
            short: Uint8Array;

            /** VertexWarning detail. */
            detail: Uint8Array[];

            /** VertexWarning url. */
            url: string;

            /** VertexWarning info. */
            info?: (buildkit.control.SourceInfo.$Properties|null);

            /** VertexWarning ranges. */
            ranges: buildkit.control.Range.$Properties[];

            /**
             * Creates a new VertexWarning instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VertexWarning instance
             */
            static create(properties: buildkit.control.VertexWarning.$Shape): buildkit.control.VertexWarning & buildkit.control.VertexWarning.$Shape;
            static create(properties?: buildkit.control.VertexWarning.$Properties): buildkit.control.VertexWarning;

            /**
             * Encodes the specified VertexWarning message. Does not implicitly {@link buildkit.control.VertexWarning.verify|verify} messages.
             * @param message VertexWarning message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.VertexWarning.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VertexWarning message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.VertexWarning & buildkit.control.VertexWarning.$Shape} VertexWarning
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.VertexWarning & buildkit.control.VertexWarning.$Shape;
        }

        namespace VertexWarning {

            /** Properties of a VertexWarning. */
            interface $Properties {

                /** VertexWarning vertex */
                vertex?: (string|null);

                /** VertexWarning level */
                level?: (number|null);

                /** VertexWarning short */
                short?: (Uint8Array|null);

                /** VertexWarning detail */
                detail?: (Uint8Array[]|null);

                /** VertexWarning url */
                url?: (string|null);

                /** VertexWarning info */
                info?: (buildkit.control.SourceInfo.$Properties|null);

                /** VertexWarning ranges */
                ranges?: (buildkit.control.Range.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VertexWarning. */
            type $Shape = buildkit.control.VertexWarning.$Properties;
        }

        /**
         * Properties of a StatusResponse.
         * @deprecated Use buildkit.control.StatusResponse.$Properties instead.
         */
        interface IStatusResponse extends buildkit.control.StatusResponse.$Properties {
        }

        /** Represents a StatusResponse. */
        class StatusResponse {

            /**
             * Constructs a new StatusResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.StatusResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatusResponse vertexes. */
            vertexes: buildkit.control.Vertex.$Properties[];

            /** StatusResponse statuses. */
            statuses: buildkit.control.VertexStatus.$Properties[];

            /** StatusResponse logs. */
            logs: buildkit.control.VertexLog.$Properties[];

            /** StatusResponse warnings. */
            warnings: buildkit.control.VertexWarning.$Properties[];

            /**
             * Creates a new StatusResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatusResponse instance
             */
            static create(properties: buildkit.control.StatusResponse.$Shape): buildkit.control.StatusResponse & buildkit.control.StatusResponse.$Shape;
            static create(properties?: buildkit.control.StatusResponse.$Properties): buildkit.control.StatusResponse;

            /**
             * Encodes the specified StatusResponse message. Does not implicitly {@link buildkit.control.StatusResponse.verify|verify} messages.
             * @param message StatusResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.StatusResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.StatusResponse & buildkit.control.StatusResponse.$Shape} StatusResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.StatusResponse & buildkit.control.StatusResponse.$Shape;
        }

        namespace StatusResponse {

            /** Properties of a StatusResponse. */
            interface $Properties {

                /** StatusResponse vertexes */
                vertexes?: (buildkit.control.Vertex.$Properties[]|null);

                /** StatusResponse statuses */
                statuses?: (buildkit.control.VertexStatus.$Properties[]|null);

                /** StatusResponse logs */
                logs?: (buildkit.control.VertexLog.$Properties[]|null);

                /** StatusResponse warnings */
                warnings?: (buildkit.control.VertexWarning.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatusResponse. */
            type $Shape = buildkit.control.StatusResponse.$Properties;
        }

        /**
         * Properties of a UsageRecord.
         * @deprecated Use buildkit.control.UsageRecord.$Properties instead.
         */
        interface IUsageRecord extends buildkit.control.UsageRecord.$Properties {
        }

        /** Represents a UsageRecord. */
        class UsageRecord {

            /**
             * Constructs a new UsageRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.UsageRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UsageRecord id. */
            id: string;

            /** UsageRecord mutable. */
            mutable: boolean;

            /** UsageRecord inUse. */
            inUse: boolean;

            /** UsageRecord size. */
            size: number;

            /** UsageRecord createdAt. */
            createdAt?: (buildkit.control.Timestamp.$Properties|null);

            /** UsageRecord lastUsedAt. */
            lastUsedAt?: (buildkit.control.Timestamp.$Properties|null);

            /** UsageRecord usageCount. */
            usageCount: number;

            /** UsageRecord description. */
            description: string;

            /** UsageRecord recordType. */
            recordType: string;

            /** UsageRecord shared. */
            shared: boolean;

            /** UsageRecord parents. */
            parents: string[];

            /**
             * Creates a new UsageRecord instance using the specified properties.
             * @param [properties] Properties to set
             * @returns UsageRecord instance
             */
            static create(properties: buildkit.control.UsageRecord.$Shape): buildkit.control.UsageRecord & buildkit.control.UsageRecord.$Shape;
            static create(properties?: buildkit.control.UsageRecord.$Properties): buildkit.control.UsageRecord;

            /**
             * Encodes the specified UsageRecord message. Does not implicitly {@link buildkit.control.UsageRecord.verify|verify} messages.
             * @param message UsageRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.UsageRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UsageRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.UsageRecord & buildkit.control.UsageRecord.$Shape} UsageRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.UsageRecord & buildkit.control.UsageRecord.$Shape;
        }

        namespace UsageRecord {

            /** Properties of a UsageRecord. */
            interface $Properties {

                /** UsageRecord id */
                id?: (string|null);

                /** UsageRecord mutable */
                mutable?: (boolean|null);

                /** UsageRecord inUse */
                inUse?: (boolean|null);

                /** UsageRecord size */
                size?: (number|null);

                /** UsageRecord createdAt */
                createdAt?: (buildkit.control.Timestamp.$Properties|null);

                /** UsageRecord lastUsedAt */
                lastUsedAt?: (buildkit.control.Timestamp.$Properties|null);

                /** UsageRecord usageCount */
                usageCount?: (number|null);

                /** UsageRecord description */
                description?: (string|null);

                /** UsageRecord recordType */
                recordType?: (string|null);

                /** UsageRecord shared */
                shared?: (boolean|null);

                /** UsageRecord parents */
                parents?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UsageRecord. */
            type $Shape = buildkit.control.UsageRecord.$Properties;
        }

        /**
         * Properties of a DiskUsageRequest.
         * @deprecated Use buildkit.control.DiskUsageRequest.$Properties instead.
         */
        interface IDiskUsageRequest extends buildkit.control.DiskUsageRequest.$Properties {
        }

        /** Represents a DiskUsageRequest. */
        class DiskUsageRequest {

            /**
             * Constructs a new DiskUsageRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.DiskUsageRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DiskUsageRequest filter. */
            filter: string[];

            /**
             * Creates a new DiskUsageRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DiskUsageRequest instance
             */
            static create(properties: buildkit.control.DiskUsageRequest.$Shape): buildkit.control.DiskUsageRequest & buildkit.control.DiskUsageRequest.$Shape;
            static create(properties?: buildkit.control.DiskUsageRequest.$Properties): buildkit.control.DiskUsageRequest;

            /**
             * Encodes the specified DiskUsageRequest message. Does not implicitly {@link buildkit.control.DiskUsageRequest.verify|verify} messages.
             * @param message DiskUsageRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.DiskUsageRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DiskUsageRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.DiskUsageRequest & buildkit.control.DiskUsageRequest.$Shape} DiskUsageRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.DiskUsageRequest & buildkit.control.DiskUsageRequest.$Shape;
        }

        namespace DiskUsageRequest {

            /** Properties of a DiskUsageRequest. */
            interface $Properties {

                /** DiskUsageRequest filter */
                filter?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DiskUsageRequest. */
            type $Shape = buildkit.control.DiskUsageRequest.$Properties;
        }

        /**
         * Properties of a DiskUsageResponse.
         * @deprecated Use buildkit.control.DiskUsageResponse.$Properties instead.
         */
        interface IDiskUsageResponse extends buildkit.control.DiskUsageResponse.$Properties {
        }

        /** Represents a DiskUsageResponse. */
        class DiskUsageResponse {

            /**
             * Constructs a new DiskUsageResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.DiskUsageResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DiskUsageResponse record. */
            record: buildkit.control.UsageRecord.$Properties[];

            /**
             * Creates a new DiskUsageResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DiskUsageResponse instance
             */
            static create(properties: buildkit.control.DiskUsageResponse.$Shape): buildkit.control.DiskUsageResponse & buildkit.control.DiskUsageResponse.$Shape;
            static create(properties?: buildkit.control.DiskUsageResponse.$Properties): buildkit.control.DiskUsageResponse;

            /**
             * Encodes the specified DiskUsageResponse message. Does not implicitly {@link buildkit.control.DiskUsageResponse.verify|verify} messages.
             * @param message DiskUsageResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.DiskUsageResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DiskUsageResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.DiskUsageResponse & buildkit.control.DiskUsageResponse.$Shape} DiskUsageResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.DiskUsageResponse & buildkit.control.DiskUsageResponse.$Shape;
        }

        namespace DiskUsageResponse {

            /** Properties of a DiskUsageResponse. */
            interface $Properties {

                /** DiskUsageResponse record */
                record?: (buildkit.control.UsageRecord.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DiskUsageResponse. */
            type $Shape = buildkit.control.DiskUsageResponse.$Properties;
        }

        /**
         * Properties of a PruneRequest.
         * @deprecated Use buildkit.control.PruneRequest.$Properties instead.
         */
        interface IPruneRequest extends buildkit.control.PruneRequest.$Properties {
        }

        /** Represents a PruneRequest. */
        class PruneRequest {

            /**
             * Constructs a new PruneRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.PruneRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PruneRequest filter. */
            filter: string[];

            /** PruneRequest all. */
            all: boolean;

            /** PruneRequest keepDuration. */
            keepDuration: number;

            /** PruneRequest reservedSpace. */
            reservedSpace: number;

            /** PruneRequest maxUsedSpace. */
            maxUsedSpace: number;

            /** PruneRequest minFreeSpace. */
            minFreeSpace: number;

            /**
             * Creates a new PruneRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PruneRequest instance
             */
            static create(properties: buildkit.control.PruneRequest.$Shape): buildkit.control.PruneRequest & buildkit.control.PruneRequest.$Shape;
            static create(properties?: buildkit.control.PruneRequest.$Properties): buildkit.control.PruneRequest;

            /**
             * Encodes the specified PruneRequest message. Does not implicitly {@link buildkit.control.PruneRequest.verify|verify} messages.
             * @param message PruneRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.PruneRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PruneRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.PruneRequest & buildkit.control.PruneRequest.$Shape} PruneRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.PruneRequest & buildkit.control.PruneRequest.$Shape;
        }

        namespace PruneRequest {

            /** Properties of a PruneRequest. */
            interface $Properties {

                /** PruneRequest filter */
                filter?: (string[]|null);

                /** PruneRequest all */
                all?: (boolean|null);

                /** PruneRequest keepDuration */
                keepDuration?: (number|null);

                /** PruneRequest reservedSpace */
                reservedSpace?: (number|null);

                /** PruneRequest maxUsedSpace */
                maxUsedSpace?: (number|null);

                /** PruneRequest minFreeSpace */
                minFreeSpace?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PruneRequest. */
            type $Shape = buildkit.control.PruneRequest.$Properties;
        }

        /**
         * Properties of a Status.
         * @deprecated Use buildkit.control.Status.$Properties instead.
         */
        interface IStatus extends buildkit.control.Status.$Properties {
        }

        /** Represents a Status. */
        class Status {

            /**
             * Constructs a new Status.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Status.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Status code. */
            code: number;

            /** Status message. */
            message: string;

            /**
             * Creates a new Status instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Status instance
             */
            static create(properties: buildkit.control.Status.$Shape): buildkit.control.Status & buildkit.control.Status.$Shape;
            static create(properties?: buildkit.control.Status.$Properties): buildkit.control.Status;

            /**
             * Encodes the specified Status message. Does not implicitly {@link buildkit.control.Status.verify|verify} messages.
             * @param message Status message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Status.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Status message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Status & buildkit.control.Status.$Shape} Status
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Status & buildkit.control.Status.$Shape;
        }

        namespace Status {

            /** Properties of a Status. */
            interface $Properties {

                /** Status code */
                code?: (number|null);

                /** Status message */
                message?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Status. */
            type $Shape = buildkit.control.Status.$Properties;
        }

        /**
         * Properties of a Descriptor.
         * @deprecated Use buildkit.control.Descriptor.$Properties instead.
         */
        interface IDescriptor extends buildkit.control.Descriptor.$Properties {
        }

        /** Represents a Descriptor. */
        class Descriptor {

            /**
             * Constructs a new Descriptor.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Descriptor.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Descriptor mediaType. */
            mediaType: string;

            /** Descriptor digest. */
            digest: string;

            /** Descriptor size. */
            size: number;

            /** Descriptor annotations. */
            annotations: { [k: string]: string };

            /**
             * Creates a new Descriptor instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Descriptor instance
             */
            static create(properties: buildkit.control.Descriptor.$Shape): buildkit.control.Descriptor & buildkit.control.Descriptor.$Shape;
            static create(properties?: buildkit.control.Descriptor.$Properties): buildkit.control.Descriptor;

            /**
             * Encodes the specified Descriptor message. Does not implicitly {@link buildkit.control.Descriptor.verify|verify} messages.
             * @param message Descriptor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Descriptor.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Descriptor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Descriptor & buildkit.control.Descriptor.$Shape} Descriptor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Descriptor & buildkit.control.Descriptor.$Shape;
        }

        namespace Descriptor {

            /** Properties of a Descriptor. */
            interface $Properties {

                /** Descriptor mediaType */
                mediaType?: (string|null);

                /** Descriptor digest */
                digest?: (string|null);

                /** Descriptor size */
                size?: (number|null);

                /** Descriptor annotations */
                annotations?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Descriptor. */
            type $Shape = buildkit.control.Descriptor.$Properties;
        }

        /**
         * Properties of a BuildResult.
         * @deprecated Use buildkit.control.BuildResult.$Properties instead.
         */
        interface IBuildResult extends buildkit.control.BuildResult.$Properties {
        }

        /** Represents a BuildResult. */
        class BuildResult {

            /**
             * Constructs a new BuildResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildResult.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildResult attestations. */
            attestations: buildkit.control.Descriptor.$Properties[];

            /**
             * Creates a new BuildResult instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildResult instance
             */
            static create(properties: buildkit.control.BuildResult.$Shape): buildkit.control.BuildResult & buildkit.control.BuildResult.$Shape;
            static create(properties?: buildkit.control.BuildResult.$Properties): buildkit.control.BuildResult;

            /**
             * Encodes the specified BuildResult message. Does not implicitly {@link buildkit.control.BuildResult.verify|verify} messages.
             * @param message BuildResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildResult & buildkit.control.BuildResult.$Shape} BuildResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildResult & buildkit.control.BuildResult.$Shape;
        }

        namespace BuildResult {

            /** Properties of a BuildResult. */
            interface $Properties {

                /** BuildResult attestations */
                attestations?: (buildkit.control.Descriptor.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildResult. */
            type $Shape = buildkit.control.BuildResult.$Properties;
        }

        /**
         * Properties of a BuildHistoryRecord.
         * @deprecated Use buildkit.control.BuildHistoryRecord.$Properties instead.
         */
        interface IBuildHistoryRecord extends buildkit.control.BuildHistoryRecord.$Properties {
        }

        /** Represents a BuildHistoryRecord. */
        class BuildHistoryRecord {

            /**
             * Constructs a new BuildHistoryRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildHistoryRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildHistoryRecord ref. */
            ref: string;

            /** BuildHistoryRecord frontend. */
            frontend: string;

            /** BuildHistoryRecord frontendAttrs. */
            frontendAttrs: { [k: string]: string };

            /** BuildHistoryRecord exporters. */
            exporters: buildkit.control.Exporter.$Properties[];

            /** BuildHistoryRecord error. */
            error?: (buildkit.control.Status.$Properties|null);

            /** BuildHistoryRecord createdAt. */
            createdAt?: (buildkit.control.Timestamp.$Properties|null);

            /** BuildHistoryRecord completedAt. */
            completedAt?: (buildkit.control.Timestamp.$Properties|null);

            /** BuildHistoryRecord exporterResponse. */
            exporterResponse: { [k: string]: string };

            /** BuildHistoryRecord result. */
            result?: (buildkit.control.BuildResult.$Properties|null);

            /** BuildHistoryRecord results. */
            results: { [k: string]: buildkit.control.BuildResult.$Properties };

            /** BuildHistoryRecord trace. */
            trace?: (buildkit.control.Descriptor.$Properties|null);

            /** BuildHistoryRecord pinned. */
            pinned: boolean;

            /** BuildHistoryRecord cachedSteps. */
            cachedSteps: number;

            /** BuildHistoryRecord totalSteps. */
            totalSteps: number;

            /** BuildHistoryRecord completedSteps. */
            completedSteps: number;

            /**
             * Creates a new BuildHistoryRecord instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildHistoryRecord instance
             */
            static create(properties: buildkit.control.BuildHistoryRecord.$Shape): buildkit.control.BuildHistoryRecord & buildkit.control.BuildHistoryRecord.$Shape;
            static create(properties?: buildkit.control.BuildHistoryRecord.$Properties): buildkit.control.BuildHistoryRecord;

            /**
             * Encodes the specified BuildHistoryRecord message. Does not implicitly {@link buildkit.control.BuildHistoryRecord.verify|verify} messages.
             * @param message BuildHistoryRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildHistoryRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildHistoryRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildHistoryRecord & buildkit.control.BuildHistoryRecord.$Shape} BuildHistoryRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildHistoryRecord & buildkit.control.BuildHistoryRecord.$Shape;
        }

        namespace BuildHistoryRecord {

            /** Properties of a BuildHistoryRecord. */
            interface $Properties {

                /** BuildHistoryRecord ref */
                ref?: (string|null);

                /** BuildHistoryRecord frontend */
                frontend?: (string|null);

                /** BuildHistoryRecord frontendAttrs */
                frontendAttrs?: ({ [k: string]: string }|null);

                /** BuildHistoryRecord exporters */
                exporters?: (buildkit.control.Exporter.$Properties[]|null);

                /** BuildHistoryRecord error */
                error?: (buildkit.control.Status.$Properties|null);

                /** BuildHistoryRecord createdAt */
                createdAt?: (buildkit.control.Timestamp.$Properties|null);

                /** BuildHistoryRecord completedAt */
                completedAt?: (buildkit.control.Timestamp.$Properties|null);

                /** BuildHistoryRecord exporterResponse */
                exporterResponse?: ({ [k: string]: string }|null);

                /** BuildHistoryRecord result */
                result?: (buildkit.control.BuildResult.$Properties|null);

                /** BuildHistoryRecord results */
                results?: ({ [k: string]: buildkit.control.BuildResult.$Properties }|null);

                /** BuildHistoryRecord trace */
                trace?: (buildkit.control.Descriptor.$Properties|null);

                /** BuildHistoryRecord pinned */
                pinned?: (boolean|null);

                /** BuildHistoryRecord cachedSteps */
                cachedSteps?: (number|null);

                /** BuildHistoryRecord totalSteps */
                totalSteps?: (number|null);

                /** BuildHistoryRecord completedSteps */
                completedSteps?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildHistoryRecord. */
            type $Shape = buildkit.control.BuildHistoryRecord.$Properties;
        }

        /**
         * Properties of a BuildHistoryRequest.
         * @deprecated Use buildkit.control.BuildHistoryRequest.$Properties instead.
         */
        interface IBuildHistoryRequest extends buildkit.control.BuildHistoryRequest.$Properties {
        }

        /** Represents a BuildHistoryRequest. */
        class BuildHistoryRequest {

            /**
             * Constructs a new BuildHistoryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildHistoryRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildHistoryRequest activeOnly. */
            activeOnly: boolean;

            /** BuildHistoryRequest ref. */
            ref: string;

            /** BuildHistoryRequest earlyExit. */
            earlyExit: boolean;

            /**
             * Creates a new BuildHistoryRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildHistoryRequest instance
             */
            static create(properties: buildkit.control.BuildHistoryRequest.$Shape): buildkit.control.BuildHistoryRequest & buildkit.control.BuildHistoryRequest.$Shape;
            static create(properties?: buildkit.control.BuildHistoryRequest.$Properties): buildkit.control.BuildHistoryRequest;

            /**
             * Encodes the specified BuildHistoryRequest message. Does not implicitly {@link buildkit.control.BuildHistoryRequest.verify|verify} messages.
             * @param message BuildHistoryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildHistoryRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildHistoryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildHistoryRequest & buildkit.control.BuildHistoryRequest.$Shape} BuildHistoryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildHistoryRequest & buildkit.control.BuildHistoryRequest.$Shape;
        }

        namespace BuildHistoryRequest {

            /** Properties of a BuildHistoryRequest. */
            interface $Properties {

                /** BuildHistoryRequest activeOnly */
                activeOnly?: (boolean|null);

                /** BuildHistoryRequest ref */
                ref?: (string|null);

                /** BuildHistoryRequest earlyExit */
                earlyExit?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildHistoryRequest. */
            type $Shape = buildkit.control.BuildHistoryRequest.$Properties;
        }

        /**
         * Properties of a BuildHistoryEvent.
         * @deprecated Use buildkit.control.BuildHistoryEvent.$Properties instead.
         */
        interface IBuildHistoryEvent extends buildkit.control.BuildHistoryEvent.$Properties {
        }

        /** Represents a BuildHistoryEvent. */
        class BuildHistoryEvent {

            /**
             * Constructs a new BuildHistoryEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.BuildHistoryEvent.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BuildHistoryEvent type. */
            type: buildkit.control.BuildHistoryEvent.Type;

            /** BuildHistoryEvent record. */
            record?: (buildkit.control.BuildHistoryRecord.$Properties|null);

            /**
             * Creates a new BuildHistoryEvent instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BuildHistoryEvent instance
             */
            static create(properties: buildkit.control.BuildHistoryEvent.$Shape): buildkit.control.BuildHistoryEvent & buildkit.control.BuildHistoryEvent.$Shape;
            static create(properties?: buildkit.control.BuildHistoryEvent.$Properties): buildkit.control.BuildHistoryEvent;

            /**
             * Encodes the specified BuildHistoryEvent message. Does not implicitly {@link buildkit.control.BuildHistoryEvent.verify|verify} messages.
             * @param message BuildHistoryEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.BuildHistoryEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BuildHistoryEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.BuildHistoryEvent & buildkit.control.BuildHistoryEvent.$Shape} BuildHistoryEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.BuildHistoryEvent & buildkit.control.BuildHistoryEvent.$Shape;
        }

        namespace BuildHistoryEvent {

            /** Properties of a BuildHistoryEvent. */
            interface $Properties {

                /** BuildHistoryEvent type */
                type?: (buildkit.control.BuildHistoryEvent.Type|null);

                /** BuildHistoryEvent record */
                record?: (buildkit.control.BuildHistoryRecord.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BuildHistoryEvent. */
            type $Shape = buildkit.control.BuildHistoryEvent.$Properties;

            /** Type enum. */
            enum Type {

                /** STARTED value */
                STARTED = 0,

                /** COMPLETE value */
                COMPLETE = 1,

                /** DELETED value */
                DELETED = 2
            }
        }

        /**
         * Properties of an UpdateBuildHistoryRequest.
         * @deprecated Use buildkit.control.UpdateBuildHistoryRequest.$Properties instead.
         */
        interface IUpdateBuildHistoryRequest extends buildkit.control.UpdateBuildHistoryRequest.$Properties {
        }

        /** Represents an UpdateBuildHistoryRequest. */
        class UpdateBuildHistoryRequest {

            /**
             * Constructs a new UpdateBuildHistoryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.UpdateBuildHistoryRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UpdateBuildHistoryRequest ref. */
            ref: string;

            /** UpdateBuildHistoryRequest pinned. */
            pinned: boolean;

            /** UpdateBuildHistoryRequest delete. */
            delete: boolean;

            /** UpdateBuildHistoryRequest finalize. */
            finalize: boolean;

            /**
             * Creates a new UpdateBuildHistoryRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns UpdateBuildHistoryRequest instance
             */
            static create(properties: buildkit.control.UpdateBuildHistoryRequest.$Shape): buildkit.control.UpdateBuildHistoryRequest & buildkit.control.UpdateBuildHistoryRequest.$Shape;
            static create(properties?: buildkit.control.UpdateBuildHistoryRequest.$Properties): buildkit.control.UpdateBuildHistoryRequest;

            /**
             * Encodes the specified UpdateBuildHistoryRequest message. Does not implicitly {@link buildkit.control.UpdateBuildHistoryRequest.verify|verify} messages.
             * @param message UpdateBuildHistoryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.UpdateBuildHistoryRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UpdateBuildHistoryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.UpdateBuildHistoryRequest & buildkit.control.UpdateBuildHistoryRequest.$Shape} UpdateBuildHistoryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.UpdateBuildHistoryRequest & buildkit.control.UpdateBuildHistoryRequest.$Shape;
        }

        namespace UpdateBuildHistoryRequest {

            /** Properties of an UpdateBuildHistoryRequest. */
            interface $Properties {

                /** UpdateBuildHistoryRequest ref */
                ref?: (string|null);

                /** UpdateBuildHistoryRequest pinned */
                pinned?: (boolean|null);

                /** UpdateBuildHistoryRequest delete */
                "delete"?: (boolean|null);

                /** UpdateBuildHistoryRequest finalize */
                finalize?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an UpdateBuildHistoryRequest. */
            type $Shape = buildkit.control.UpdateBuildHistoryRequest.$Properties;
        }

        /**
         * Properties of an Empty.
         * @deprecated Use buildkit.control.Empty.$Properties instead.
         */
        interface IEmpty extends buildkit.control.Empty.$Properties {
        }

        /** Represents an Empty. */
        class Empty {

            /**
             * Constructs a new Empty.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.control.Empty.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Creates a new Empty instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Empty instance
             */
            static create(properties: buildkit.control.Empty.$Shape): buildkit.control.Empty & buildkit.control.Empty.$Shape;
            static create(properties?: buildkit.control.Empty.$Properties): buildkit.control.Empty;

            /**
             * Encodes the specified Empty message. Does not implicitly {@link buildkit.control.Empty.verify|verify} messages.
             * @param message Empty message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.control.Empty.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Empty message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.control.Empty & buildkit.control.Empty.$Shape} Empty
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.control.Empty & buildkit.control.Empty.$Shape;
        }

        namespace Empty {

            /** Properties of an Empty. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Empty. */
            type $Shape = buildkit.control.Empty.$Properties;
        }
    }

    /** Namespace gateway. */
    namespace gateway {

        /**
         * Properties of a APICap.
         * @deprecated Use buildkit.gateway.APICap.$Properties instead.
         */
        interface IAPICap extends buildkit.gateway.APICap.$Properties {
        }

        /** Represents a APICap. */
        class APICap {

            /**
             * Constructs a new APICap.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.APICap.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** APICap id. */
            id: string;

            /** APICap enabled. */
            enabled: boolean;

            /**
             * Creates a new APICap instance using the specified properties.
             * @param [properties] Properties to set
             * @returns APICap instance
             */
            static create(properties: buildkit.gateway.APICap.$Shape): buildkit.gateway.APICap & buildkit.gateway.APICap.$Shape;
            static create(properties?: buildkit.gateway.APICap.$Properties): buildkit.gateway.APICap;

            /**
             * Encodes the specified APICap message. Does not implicitly {@link buildkit.gateway.APICap.verify|verify} messages.
             * @param message APICap message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.APICap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a APICap message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.APICap & buildkit.gateway.APICap.$Shape} APICap
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.APICap & buildkit.gateway.APICap.$Shape;
        }

        namespace APICap {

            /** Properties of a APICap. */
            interface $Properties {

                /** APICap id */
                id?: (string|null);

                /** APICap enabled */
                enabled?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a APICap. */
            type $Shape = buildkit.gateway.APICap.$Properties;
        }

        /**
         * Properties of a PongResponse.
         * @deprecated Use buildkit.gateway.PongResponse.$Properties instead.
         */
        interface IPongResponse extends buildkit.gateway.PongResponse.$Properties {
        }

        /** Represents a PongResponse. */
        class PongResponse {

            /**
             * Constructs a new PongResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.PongResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PongResponse frontendApiCaps. */
            frontendApiCaps: buildkit.gateway.APICap.$Properties[];

            /** PongResponse llbCaps. */
            llbCaps: buildkit.gateway.APICap.$Properties[];

            /** PongResponse workers. */
            workers: buildkit.control.WorkerRecord.$Properties[];

            /**
             * Creates a new PongResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PongResponse instance
             */
            static create(properties: buildkit.gateway.PongResponse.$Shape): buildkit.gateway.PongResponse & buildkit.gateway.PongResponse.$Shape;
            static create(properties?: buildkit.gateway.PongResponse.$Properties): buildkit.gateway.PongResponse;

            /**
             * Encodes the specified PongResponse message. Does not implicitly {@link buildkit.gateway.PongResponse.verify|verify} messages.
             * @param message PongResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.PongResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PongResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.PongResponse & buildkit.gateway.PongResponse.$Shape} PongResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.PongResponse & buildkit.gateway.PongResponse.$Shape;
        }

        namespace PongResponse {

            /** Properties of a PongResponse. */
            interface $Properties {

                /** PongResponse frontendApiCaps */
                frontendApiCaps?: (buildkit.gateway.APICap.$Properties[]|null);

                /** PongResponse llbCaps */
                llbCaps?: (buildkit.gateway.APICap.$Properties[]|null);

                /** PongResponse workers */
                workers?: (buildkit.control.WorkerRecord.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PongResponse. */
            type $Shape = buildkit.gateway.PongResponse.$Properties;
        }

        /**
         * Properties of a Ref.
         * @deprecated Use buildkit.gateway.Ref.$Properties instead.
         */
        interface IRef extends buildkit.gateway.Ref.$Properties {
        }

        /** Represents a Ref. */
        class Ref {

            /**
             * Constructs a new Ref.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.Ref.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Ref id. */
            id: string;

            /** Ref def. */
            def?: (buildkit.control.Definition.$Properties|null);

            /**
             * Creates a new Ref instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Ref instance
             */
            static create(properties: buildkit.gateway.Ref.$Shape): buildkit.gateway.Ref & buildkit.gateway.Ref.$Shape;
            static create(properties?: buildkit.gateway.Ref.$Properties): buildkit.gateway.Ref;

            /**
             * Encodes the specified Ref message. Does not implicitly {@link buildkit.gateway.Ref.verify|verify} messages.
             * @param message Ref message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.Ref.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Ref message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.Ref & buildkit.gateway.Ref.$Shape} Ref
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.Ref & buildkit.gateway.Ref.$Shape;
        }

        namespace Ref {

            /** Properties of a Ref. */
            interface $Properties {

                /** Ref id */
                id?: (string|null);

                /** Ref def */
                def?: (buildkit.control.Definition.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Ref. */
            type $Shape = buildkit.gateway.Ref.$Properties;
        }

        /**
         * Properties of a RefMap.
         * @deprecated Use buildkit.gateway.RefMap.$Properties instead.
         */
        interface IRefMap extends buildkit.gateway.RefMap.$Properties {
        }

        /** Represents a RefMap. */
        class RefMap {

            /**
             * Constructs a new RefMap.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.RefMap.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RefMap refs. */
            refs: { [k: string]: buildkit.gateway.Ref.$Properties };

            /**
             * Creates a new RefMap instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RefMap instance
             */
            static create(properties: buildkit.gateway.RefMap.$Shape): buildkit.gateway.RefMap & buildkit.gateway.RefMap.$Shape;
            static create(properties?: buildkit.gateway.RefMap.$Properties): buildkit.gateway.RefMap;

            /**
             * Encodes the specified RefMap message. Does not implicitly {@link buildkit.gateway.RefMap.verify|verify} messages.
             * @param message RefMap message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.RefMap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RefMap message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.RefMap & buildkit.gateway.RefMap.$Shape} RefMap
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.RefMap & buildkit.gateway.RefMap.$Shape;
        }

        namespace RefMap {

            /** Properties of a RefMap. */
            interface $Properties {

                /** RefMap refs */
                refs?: ({ [k: string]: buildkit.gateway.Ref.$Properties }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RefMap. */
            type $Shape = buildkit.gateway.RefMap.$Properties;
        }

        /**
         * Properties of a Result.
         * @deprecated Use buildkit.gateway.Result.$Properties instead.
         */
        interface IResult extends buildkit.gateway.Result.$Properties {
        }

        /** Represents a Result. */
        class Result {

            /**
             * Constructs a new Result.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.Result.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Result refDeprecated. */
            refDeprecated?: (string|null);

            /** Result ref. */
            ref?: (buildkit.gateway.Ref.$Properties|null);

            /** Result refs. */
            refs?: (buildkit.gateway.RefMap.$Properties|null);

            /** Result metadata. */
            metadata: { [k: string]: Uint8Array };

            /** Result result. */
            result?: ("refDeprecated"|"ref"|"refs");

            /**
             * Creates a new Result instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Result instance
             */
            static create(properties: buildkit.gateway.Result.$Shape): buildkit.gateway.Result & buildkit.gateway.Result.$Shape;
            static create(properties?: buildkit.gateway.Result.$Properties): buildkit.gateway.Result;

            /**
             * Encodes the specified Result message. Does not implicitly {@link buildkit.gateway.Result.verify|verify} messages.
             * @param message Result message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.Result.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Result message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.Result & buildkit.gateway.Result.$Shape} Result
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.Result & buildkit.gateway.Result.$Shape;
        }

        namespace Result {

            /** Properties of a Result. */
            interface $Properties {

                /** Result refDeprecated */
                refDeprecated?: (string|null);

                /** Result ref */
                ref?: (buildkit.gateway.Ref.$Properties|null);

                /** Result refs */
                refs?: (buildkit.gateway.RefMap.$Properties|null);

                /** Result metadata */
                metadata?: ({ [k: string]: Uint8Array }|null);

                /** Result result */
                result?: ("refDeprecated"|"ref"|"refs");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a Result. */
            type $Shape = {
              refDeprecated?: string|null;
              ref?: buildkit.gateway.Ref.$Shape|null;
              refs?: buildkit.gateway.RefMap.$Shape|null;
              metadata?: { [k: string]: Uint8Array }|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ result?: undefined; refDeprecated?: null; ref?: null; refs?: null }|{ result?: "refDeprecated"; refDeprecated: string; ref?: null; refs?: null }|{ result?: "ref"; refDeprecated?: null; ref: buildkit.gateway.Ref.$Shape; refs?: null }|{ result?: "refs"; refDeprecated?: null; ref?: null; refs: buildkit.gateway.RefMap.$Shape })
            );
        }

        /**
         * Properties of a SolveRequest.
         * @deprecated Use buildkit.gateway.SolveRequest.$Properties instead.
         */
        interface ISolveRequest extends buildkit.gateway.SolveRequest.$Properties {
        }

        /** Represents a SolveRequest. */
        class SolveRequest {

            /**
             * Constructs a new SolveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.SolveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SolveRequest definition. */
            definition?: (buildkit.control.Definition.$Properties|null);

            /** SolveRequest frontend. */
            frontend: string;

            /** SolveRequest frontendOpt. */
            frontendOpt: { [k: string]: string };

            /** SolveRequest allowResultReturn. */
            allowResultReturn: boolean;

            /** SolveRequest allowResultArrayRef. */
            allowResultArrayRef: boolean;

            /** SolveRequest cacheImports. */
            cacheImports: buildkit.control.CacheOptionsEntry.$Properties[];

            /** SolveRequest frontendInputs. */
            frontendInputs: { [k: string]: buildkit.control.Definition.$Properties };

            /**
             * Creates a new SolveRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SolveRequest instance
             */
            static create(properties: buildkit.gateway.SolveRequest.$Shape): buildkit.gateway.SolveRequest & buildkit.gateway.SolveRequest.$Shape;
            static create(properties?: buildkit.gateway.SolveRequest.$Properties): buildkit.gateway.SolveRequest;

            /**
             * Encodes the specified SolveRequest message. Does not implicitly {@link buildkit.gateway.SolveRequest.verify|verify} messages.
             * @param message SolveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.SolveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SolveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.SolveRequest & buildkit.gateway.SolveRequest.$Shape} SolveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.SolveRequest & buildkit.gateway.SolveRequest.$Shape;
        }

        namespace SolveRequest {

            /** Properties of a SolveRequest. */
            interface $Properties {

                /** SolveRequest definition */
                definition?: (buildkit.control.Definition.$Properties|null);

                /** SolveRequest frontend */
                frontend?: (string|null);

                /** SolveRequest frontendOpt */
                frontendOpt?: ({ [k: string]: string }|null);

                /** SolveRequest allowResultReturn */
                allowResultReturn?: (boolean|null);

                /** SolveRequest allowResultArrayRef */
                allowResultArrayRef?: (boolean|null);

                /** SolveRequest cacheImports */
                cacheImports?: (buildkit.control.CacheOptionsEntry.$Properties[]|null);

                /** SolveRequest frontendInputs */
                frontendInputs?: ({ [k: string]: buildkit.control.Definition.$Properties }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SolveRequest. */
            type $Shape = buildkit.gateway.SolveRequest.$Properties;
        }

        /**
         * Properties of a SolveResponse.
         * @deprecated Use buildkit.gateway.SolveResponse.$Properties instead.
         */
        interface ISolveResponse extends buildkit.gateway.SolveResponse.$Properties {
        }

        /** Represents a SolveResponse. */
        class SolveResponse {

            /**
             * Constructs a new SolveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.SolveResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SolveResponse ref. */
            ref: string;

            /** SolveResponse result. */
            result?: (buildkit.gateway.Result.$Properties|null);

            /**
             * Creates a new SolveResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SolveResponse instance
             */
            static create(properties: buildkit.gateway.SolveResponse.$Shape): buildkit.gateway.SolveResponse & buildkit.gateway.SolveResponse.$Shape;
            static create(properties?: buildkit.gateway.SolveResponse.$Properties): buildkit.gateway.SolveResponse;

            /**
             * Encodes the specified SolveResponse message. Does not implicitly {@link buildkit.gateway.SolveResponse.verify|verify} messages.
             * @param message SolveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.SolveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SolveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.SolveResponse & buildkit.gateway.SolveResponse.$Shape} SolveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.SolveResponse & buildkit.gateway.SolveResponse.$Shape;
        }

        namespace SolveResponse {

            /** Properties of a SolveResponse. */
            interface $Properties {

                /** SolveResponse ref */
                ref?: (string|null);

                /** SolveResponse result */
                result?: (buildkit.gateway.Result.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SolveResponse. */
            type $Shape = {
              ref?: string|null;
              result?: buildkit.gateway.Result.$Shape|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a Status.
         * @deprecated Use buildkit.gateway.Status.$Properties instead.
         */
        interface IStatus extends buildkit.gateway.Status.$Properties {
        }

        /** Represents a Status. */
        class Status {

            /**
             * Constructs a new Status.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.Status.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Status code. */
            code: number;

            /** Status message. */
            message: string;

            /**
             * Creates a new Status instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Status instance
             */
            static create(properties: buildkit.gateway.Status.$Shape): buildkit.gateway.Status & buildkit.gateway.Status.$Shape;
            static create(properties?: buildkit.gateway.Status.$Properties): buildkit.gateway.Status;

            /**
             * Encodes the specified Status message. Does not implicitly {@link buildkit.gateway.Status.verify|verify} messages.
             * @param message Status message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.Status.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Status message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.Status & buildkit.gateway.Status.$Shape} Status
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.Status & buildkit.gateway.Status.$Shape;
        }

        namespace Status {

            /** Properties of a Status. */
            interface $Properties {

                /** Status code */
                code?: (number|null);

                /** Status message */
                message?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Status. */
            type $Shape = buildkit.gateway.Status.$Properties;
        }

        /**
         * Properties of a ReturnRequest.
         * @deprecated Use buildkit.gateway.ReturnRequest.$Properties instead.
         */
        interface IReturnRequest extends buildkit.gateway.ReturnRequest.$Properties {
        }

        /** Represents a ReturnRequest. */
        class ReturnRequest {

            /**
             * Constructs a new ReturnRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.ReturnRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReturnRequest result. */
            result?: (buildkit.gateway.Result.$Properties|null);

            /** ReturnRequest error. */
            error?: (buildkit.gateway.Status.$Properties|null);

            /**
             * Creates a new ReturnRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReturnRequest instance
             */
            static create(properties: buildkit.gateway.ReturnRequest.$Shape): buildkit.gateway.ReturnRequest & buildkit.gateway.ReturnRequest.$Shape;
            static create(properties?: buildkit.gateway.ReturnRequest.$Properties): buildkit.gateway.ReturnRequest;

            /**
             * Encodes the specified ReturnRequest message. Does not implicitly {@link buildkit.gateway.ReturnRequest.verify|verify} messages.
             * @param message ReturnRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.ReturnRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReturnRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.ReturnRequest & buildkit.gateway.ReturnRequest.$Shape} ReturnRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.ReturnRequest & buildkit.gateway.ReturnRequest.$Shape;
        }

        namespace ReturnRequest {

            /** Properties of a ReturnRequest. */
            interface $Properties {

                /** ReturnRequest result */
                result?: (buildkit.gateway.Result.$Properties|null);

                /** ReturnRequest error */
                error?: (buildkit.gateway.Status.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReturnRequest. */
            type $Shape = {
              result?: buildkit.gateway.Result.$Shape|null;
              error?: buildkit.gateway.Status.$Shape|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of an EvaluateRequest.
         * @deprecated Use buildkit.gateway.EvaluateRequest.$Properties instead.
         */
        interface IEvaluateRequest extends buildkit.gateway.EvaluateRequest.$Properties {
        }

        /** Represents an EvaluateRequest. */
        class EvaluateRequest {

            /**
             * Constructs a new EvaluateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.EvaluateRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** EvaluateRequest ref. */
            ref: string;

            /**
             * Creates a new EvaluateRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns EvaluateRequest instance
             */
            static create(properties: buildkit.gateway.EvaluateRequest.$Shape): buildkit.gateway.EvaluateRequest & buildkit.gateway.EvaluateRequest.$Shape;
            static create(properties?: buildkit.gateway.EvaluateRequest.$Properties): buildkit.gateway.EvaluateRequest;

            /**
             * Encodes the specified EvaluateRequest message. Does not implicitly {@link buildkit.gateway.EvaluateRequest.verify|verify} messages.
             * @param message EvaluateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.EvaluateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EvaluateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.EvaluateRequest & buildkit.gateway.EvaluateRequest.$Shape} EvaluateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.EvaluateRequest & buildkit.gateway.EvaluateRequest.$Shape;
        }

        namespace EvaluateRequest {

            /** Properties of an EvaluateRequest. */
            interface $Properties {

                /** EvaluateRequest ref */
                ref?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an EvaluateRequest. */
            type $Shape = buildkit.gateway.EvaluateRequest.$Properties;
        }

        /**
         * Properties of a FileRange.
         * @deprecated Use buildkit.gateway.FileRange.$Properties instead.
         */
        interface IFileRange extends buildkit.gateway.FileRange.$Properties {
        }

        /** Represents a FileRange. */
        class FileRange {

            /**
             * Constructs a new FileRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.FileRange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FileRange offset. */
            offset: number;

            /** FileRange length. */
            length: number;

            /**
             * Creates a new FileRange instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FileRange instance
             */
            static create(properties: buildkit.gateway.FileRange.$Shape): buildkit.gateway.FileRange & buildkit.gateway.FileRange.$Shape;
            static create(properties?: buildkit.gateway.FileRange.$Properties): buildkit.gateway.FileRange;

            /**
             * Encodes the specified FileRange message. Does not implicitly {@link buildkit.gateway.FileRange.verify|verify} messages.
             * @param message FileRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.FileRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FileRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.FileRange & buildkit.gateway.FileRange.$Shape} FileRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.FileRange & buildkit.gateway.FileRange.$Shape;
        }

        namespace FileRange {

            /** Properties of a FileRange. */
            interface $Properties {

                /** FileRange offset */
                offset?: (number|null);

                /** FileRange length */
                length?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FileRange. */
            type $Shape = buildkit.gateway.FileRange.$Properties;
        }

        /**
         * Properties of a ReadFileRequest.
         * @deprecated Use buildkit.gateway.ReadFileRequest.$Properties instead.
         */
        interface IReadFileRequest extends buildkit.gateway.ReadFileRequest.$Properties {
        }

        /** Represents a ReadFileRequest. */
        class ReadFileRequest {

            /**
             * Constructs a new ReadFileRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.ReadFileRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadFileRequest ref. */
            ref: string;

            /** ReadFileRequest filePath. */
            filePath: string;

            /** ReadFileRequest range. */
            range?: (buildkit.gateway.FileRange.$Properties|null);

            /**
             * Creates a new ReadFileRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadFileRequest instance
             */
            static create(properties: buildkit.gateway.ReadFileRequest.$Shape): buildkit.gateway.ReadFileRequest & buildkit.gateway.ReadFileRequest.$Shape;
            static create(properties?: buildkit.gateway.ReadFileRequest.$Properties): buildkit.gateway.ReadFileRequest;

            /**
             * Encodes the specified ReadFileRequest message. Does not implicitly {@link buildkit.gateway.ReadFileRequest.verify|verify} messages.
             * @param message ReadFileRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.ReadFileRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadFileRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.ReadFileRequest & buildkit.gateway.ReadFileRequest.$Shape} ReadFileRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.ReadFileRequest & buildkit.gateway.ReadFileRequest.$Shape;
        }

        namespace ReadFileRequest {

            /** Properties of a ReadFileRequest. */
            interface $Properties {

                /** ReadFileRequest ref */
                ref?: (string|null);

                /** ReadFileRequest filePath */
                filePath?: (string|null);

                /** ReadFileRequest range */
                range?: (buildkit.gateway.FileRange.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadFileRequest. */
            type $Shape = buildkit.gateway.ReadFileRequest.$Properties;
        }

        /**
         * Properties of a ReadFileResponse.
         * @deprecated Use buildkit.gateway.ReadFileResponse.$Properties instead.
         */
        interface IReadFileResponse extends buildkit.gateway.ReadFileResponse.$Properties {
        }

        /** Represents a ReadFileResponse. */
        class ReadFileResponse {

            /**
             * Constructs a new ReadFileResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.ReadFileResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadFileResponse data. */
            data: Uint8Array;

            /**
             * Creates a new ReadFileResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadFileResponse instance
             */
            static create(properties: buildkit.gateway.ReadFileResponse.$Shape): buildkit.gateway.ReadFileResponse & buildkit.gateway.ReadFileResponse.$Shape;
            static create(properties?: buildkit.gateway.ReadFileResponse.$Properties): buildkit.gateway.ReadFileResponse;

            /**
             * Encodes the specified ReadFileResponse message. Does not implicitly {@link buildkit.gateway.ReadFileResponse.verify|verify} messages.
             * @param message ReadFileResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.ReadFileResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadFileResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.ReadFileResponse & buildkit.gateway.ReadFileResponse.$Shape} ReadFileResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.ReadFileResponse & buildkit.gateway.ReadFileResponse.$Shape;
        }

        namespace ReadFileResponse {

            /** Properties of a ReadFileResponse. */
            interface $Properties {

                /** ReadFileResponse data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadFileResponse. */
            type $Shape = buildkit.gateway.ReadFileResponse.$Properties;
        }

        /**
         * Properties of a ReadDirRequest.
         * @deprecated Use buildkit.gateway.ReadDirRequest.$Properties instead.
         */
        interface IReadDirRequest extends buildkit.gateway.ReadDirRequest.$Properties {
        }

        /** Represents a ReadDirRequest. */
        class ReadDirRequest {

            /**
             * Constructs a new ReadDirRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.ReadDirRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadDirRequest ref. */
            ref: string;

            /** ReadDirRequest dirPath. */
            dirPath: string;

            /** ReadDirRequest includePattern. */
            includePattern: string;

            /**
             * Creates a new ReadDirRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadDirRequest instance
             */
            static create(properties: buildkit.gateway.ReadDirRequest.$Shape): buildkit.gateway.ReadDirRequest & buildkit.gateway.ReadDirRequest.$Shape;
            static create(properties?: buildkit.gateway.ReadDirRequest.$Properties): buildkit.gateway.ReadDirRequest;

            /**
             * Encodes the specified ReadDirRequest message. Does not implicitly {@link buildkit.gateway.ReadDirRequest.verify|verify} messages.
             * @param message ReadDirRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.ReadDirRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadDirRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.ReadDirRequest & buildkit.gateway.ReadDirRequest.$Shape} ReadDirRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.ReadDirRequest & buildkit.gateway.ReadDirRequest.$Shape;
        }

        namespace ReadDirRequest {

            /** Properties of a ReadDirRequest. */
            interface $Properties {

                /** ReadDirRequest ref */
                ref?: (string|null);

                /** ReadDirRequest dirPath */
                dirPath?: (string|null);

                /** ReadDirRequest includePattern */
                includePattern?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadDirRequest. */
            type $Shape = buildkit.gateway.ReadDirRequest.$Properties;
        }

        /**
         * Properties of a ReadDirResponse.
         * @deprecated Use buildkit.gateway.ReadDirResponse.$Properties instead.
         */
        interface IReadDirResponse extends buildkit.gateway.ReadDirResponse.$Properties {
        }

        /** Represents a ReadDirResponse. */
        class ReadDirResponse {

            /**
             * Constructs a new ReadDirResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.ReadDirResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadDirResponse entries. */
            entries: buildkit.session.Stat.$Properties[];

            /**
             * Creates a new ReadDirResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadDirResponse instance
             */
            static create(properties: buildkit.gateway.ReadDirResponse.$Shape): buildkit.gateway.ReadDirResponse & buildkit.gateway.ReadDirResponse.$Shape;
            static create(properties?: buildkit.gateway.ReadDirResponse.$Properties): buildkit.gateway.ReadDirResponse;

            /**
             * Encodes the specified ReadDirResponse message. Does not implicitly {@link buildkit.gateway.ReadDirResponse.verify|verify} messages.
             * @param message ReadDirResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.ReadDirResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadDirResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.ReadDirResponse & buildkit.gateway.ReadDirResponse.$Shape} ReadDirResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.ReadDirResponse & buildkit.gateway.ReadDirResponse.$Shape;
        }

        namespace ReadDirResponse {

            /** Properties of a ReadDirResponse. */
            interface $Properties {

                /** ReadDirResponse entries */
                entries?: (buildkit.session.Stat.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadDirResponse. */
            type $Shape = buildkit.gateway.ReadDirResponse.$Properties;
        }

        /**
         * Properties of a StatFileRequest.
         * @deprecated Use buildkit.gateway.StatFileRequest.$Properties instead.
         */
        interface IStatFileRequest extends buildkit.gateway.StatFileRequest.$Properties {
        }

        /** Represents a StatFileRequest. */
        class StatFileRequest {

            /**
             * Constructs a new StatFileRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.StatFileRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatFileRequest ref. */
            ref: string;

            /** StatFileRequest path. */
            path: string;

            /**
             * Creates a new StatFileRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatFileRequest instance
             */
            static create(properties: buildkit.gateway.StatFileRequest.$Shape): buildkit.gateway.StatFileRequest & buildkit.gateway.StatFileRequest.$Shape;
            static create(properties?: buildkit.gateway.StatFileRequest.$Properties): buildkit.gateway.StatFileRequest;

            /**
             * Encodes the specified StatFileRequest message. Does not implicitly {@link buildkit.gateway.StatFileRequest.verify|verify} messages.
             * @param message StatFileRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.StatFileRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatFileRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.StatFileRequest & buildkit.gateway.StatFileRequest.$Shape} StatFileRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.StatFileRequest & buildkit.gateway.StatFileRequest.$Shape;
        }

        namespace StatFileRequest {

            /** Properties of a StatFileRequest. */
            interface $Properties {

                /** StatFileRequest ref */
                ref?: (string|null);

                /** StatFileRequest path */
                path?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatFileRequest. */
            type $Shape = buildkit.gateway.StatFileRequest.$Properties;
        }

        /**
         * Properties of a StatFileResponse.
         * @deprecated Use buildkit.gateway.StatFileResponse.$Properties instead.
         */
        interface IStatFileResponse extends buildkit.gateway.StatFileResponse.$Properties {
        }

        /** Represents a StatFileResponse. */
        class StatFileResponse {

            /**
             * Constructs a new StatFileResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.gateway.StatFileResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatFileResponse stat. */
            stat?: (buildkit.session.Stat.$Properties|null);

            /**
             * Creates a new StatFileResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatFileResponse instance
             */
            static create(properties: buildkit.gateway.StatFileResponse.$Shape): buildkit.gateway.StatFileResponse & buildkit.gateway.StatFileResponse.$Shape;
            static create(properties?: buildkit.gateway.StatFileResponse.$Properties): buildkit.gateway.StatFileResponse;

            /**
             * Encodes the specified StatFileResponse message. Does not implicitly {@link buildkit.gateway.StatFileResponse.verify|verify} messages.
             * @param message StatFileResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.gateway.StatFileResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatFileResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.gateway.StatFileResponse & buildkit.gateway.StatFileResponse.$Shape} StatFileResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.gateway.StatFileResponse & buildkit.gateway.StatFileResponse.$Shape;
        }

        namespace StatFileResponse {

            /** Properties of a StatFileResponse. */
            interface $Properties {

                /** StatFileResponse stat */
                stat?: (buildkit.session.Stat.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatFileResponse. */
            type $Shape = buildkit.gateway.StatFileResponse.$Properties;
        }
    }

    /** Namespace session. */
    namespace session {

        /**
         * Properties of a Stat.
         * @deprecated Use buildkit.session.Stat.$Properties instead.
         */
        interface IStat extends buildkit.session.Stat.$Properties {
        }

        /** Represents a Stat. */
        class Stat {

            /**
             * Constructs a new Stat.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.Stat.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Stat path. */
            path: string;

            /** Stat mode. */
            mode: number;

            /** Stat uid. */
            uid: number;

            /** Stat gid. */
            gid: number;

            /** Stat size. */
            size: number;

            /** Stat modTime. */
            modTime: number;

            /** Stat linkname. */
            linkname: string;

            /** Stat devmajor. */
            devmajor: number;

            /** Stat devminor. */
            devminor: number;

            /** Stat xattrs. */
            xattrs: { [k: string]: Uint8Array };

            /**
             * Creates a new Stat instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Stat instance
             */
            static create(properties: buildkit.session.Stat.$Shape): buildkit.session.Stat & buildkit.session.Stat.$Shape;
            static create(properties?: buildkit.session.Stat.$Properties): buildkit.session.Stat;

            /**
             * Encodes the specified Stat message. Does not implicitly {@link buildkit.session.Stat.verify|verify} messages.
             * @param message Stat message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.Stat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Stat message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.Stat & buildkit.session.Stat.$Shape} Stat
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.Stat & buildkit.session.Stat.$Shape;
        }

        namespace Stat {

            /** Properties of a Stat. */
            interface $Properties {

                /** Stat path */
                path?: (string|null);

                /** Stat mode */
                mode?: (number|null);

                /** Stat uid */
                uid?: (number|null);

                /** Stat gid */
                gid?: (number|null);

                /** Stat size */
                size?: (number|null);

                /** Stat modTime */
                modTime?: (number|null);

                /** Stat linkname */
                linkname?: (string|null);

                /** Stat devmajor */
                devmajor?: (number|null);

                /** Stat devminor */
                devminor?: (number|null);

                /** Stat xattrs */
                xattrs?: ({ [k: string]: Uint8Array }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Stat. */
            type $Shape = buildkit.session.Stat.$Properties;
        }

        /**
         * Properties of a Packet.
         * @deprecated Use buildkit.session.Packet.$Properties instead.
         */
        interface IPacket extends buildkit.session.Packet.$Properties {
        }

        /** Represents a Packet. */
        class Packet {

            /**
             * Constructs a new Packet.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.Packet.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Packet type. */
            type: buildkit.session.Packet.Type;

            /** Packet stat. */
            stat?: (buildkit.session.Stat.$Properties|null);

            /** Packet id. */
            id: number;

            /** Packet data. */
            data: Uint8Array;

            /**
             * Creates a new Packet instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Packet instance
             */
            static create(properties: buildkit.session.Packet.$Shape): buildkit.session.Packet & buildkit.session.Packet.$Shape;
            static create(properties?: buildkit.session.Packet.$Properties): buildkit.session.Packet;

            /**
             * Encodes the specified Packet message. Does not implicitly {@link buildkit.session.Packet.verify|verify} messages.
             * @param message Packet message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.Packet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Packet message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.Packet & buildkit.session.Packet.$Shape} Packet
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.Packet & buildkit.session.Packet.$Shape;
        }

        namespace Packet {

            /** Properties of a Packet. */
            interface $Properties {

                /** Packet type */
                type?: (buildkit.session.Packet.Type|null);

                /** Packet stat */
                stat?: (buildkit.session.Stat.$Properties|null);

                /** Packet id */
                id?: (number|null);

                /** Packet data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Packet. */
            type $Shape = buildkit.session.Packet.$Properties;

            /** Type enum. */
            enum Type {

                /** STAT value */
                STAT = 0,

                /** REQ value */
                REQ = 1,

                /** DATA value */
                DATA = 2,

                /** FIN value */
                FIN = 3,

                /** ERR value */
                ERR = 4
            }
        }

        /**
         * Properties of a BytesMessage.
         * @deprecated Use buildkit.session.BytesMessage.$Properties instead.
         */
        interface IBytesMessage extends buildkit.session.BytesMessage.$Properties {
        }

        /** Represents a BytesMessage. */
        class BytesMessage {

            /**
             * Constructs a new BytesMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.BytesMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BytesMessage data. */
            data: Uint8Array;

            /**
             * Creates a new BytesMessage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BytesMessage instance
             */
            static create(properties: buildkit.session.BytesMessage.$Shape): buildkit.session.BytesMessage & buildkit.session.BytesMessage.$Shape;
            static create(properties?: buildkit.session.BytesMessage.$Properties): buildkit.session.BytesMessage;

            /**
             * Encodes the specified BytesMessage message. Does not implicitly {@link buildkit.session.BytesMessage.verify|verify} messages.
             * @param message BytesMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.BytesMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BytesMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.BytesMessage & buildkit.session.BytesMessage.$Shape} BytesMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.BytesMessage & buildkit.session.BytesMessage.$Shape;
        }

        namespace BytesMessage {

            /** Properties of a BytesMessage. */
            interface $Properties {

                /** BytesMessage data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BytesMessage. */
            type $Shape = buildkit.session.BytesMessage.$Properties;
        }

        /**
         * Properties of a CredentialsRequest.
         * @deprecated Use buildkit.session.CredentialsRequest.$Properties instead.
         */
        interface ICredentialsRequest extends buildkit.session.CredentialsRequest.$Properties {
        }

        /** Represents a CredentialsRequest. */
        class CredentialsRequest {

            /**
             * Constructs a new CredentialsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.CredentialsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CredentialsRequest host. */
            host: string;

            /**
             * Creates a new CredentialsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CredentialsRequest instance
             */
            static create(properties: buildkit.session.CredentialsRequest.$Shape): buildkit.session.CredentialsRequest & buildkit.session.CredentialsRequest.$Shape;
            static create(properties?: buildkit.session.CredentialsRequest.$Properties): buildkit.session.CredentialsRequest;

            /**
             * Encodes the specified CredentialsRequest message. Does not implicitly {@link buildkit.session.CredentialsRequest.verify|verify} messages.
             * @param message CredentialsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.CredentialsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CredentialsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.CredentialsRequest & buildkit.session.CredentialsRequest.$Shape} CredentialsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.CredentialsRequest & buildkit.session.CredentialsRequest.$Shape;
        }

        namespace CredentialsRequest {

            /** Properties of a CredentialsRequest. */
            interface $Properties {

                /** CredentialsRequest host */
                host?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CredentialsRequest. */
            type $Shape = buildkit.session.CredentialsRequest.$Properties;
        }

        /**
         * Properties of a CredentialsResponse.
         * @deprecated Use buildkit.session.CredentialsResponse.$Properties instead.
         */
        interface ICredentialsResponse extends buildkit.session.CredentialsResponse.$Properties {
        }

        /** Represents a CredentialsResponse. */
        class CredentialsResponse {

            /**
             * Constructs a new CredentialsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.CredentialsResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CredentialsResponse username. */
            username: string;

            /** CredentialsResponse secret. */
            secret: string;

            /**
             * Creates a new CredentialsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CredentialsResponse instance
             */
            static create(properties: buildkit.session.CredentialsResponse.$Shape): buildkit.session.CredentialsResponse & buildkit.session.CredentialsResponse.$Shape;
            static create(properties?: buildkit.session.CredentialsResponse.$Properties): buildkit.session.CredentialsResponse;

            /**
             * Encodes the specified CredentialsResponse message. Does not implicitly {@link buildkit.session.CredentialsResponse.verify|verify} messages.
             * @param message CredentialsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.CredentialsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CredentialsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.CredentialsResponse & buildkit.session.CredentialsResponse.$Shape} CredentialsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.CredentialsResponse & buildkit.session.CredentialsResponse.$Shape;
        }

        namespace CredentialsResponse {

            /** Properties of a CredentialsResponse. */
            interface $Properties {

                /** CredentialsResponse username */
                username?: (string|null);

                /** CredentialsResponse secret */
                secret?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CredentialsResponse. */
            type $Shape = buildkit.session.CredentialsResponse.$Properties;
        }

        /**
         * Properties of a ReadContentRequest.
         * @deprecated Use buildkit.session.ReadContentRequest.$Properties instead.
         */
        interface IReadContentRequest extends buildkit.session.ReadContentRequest.$Properties {
        }

        /** Represents a ReadContentRequest. */
        class ReadContentRequest {

            /**
             * Constructs a new ReadContentRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.ReadContentRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadContentRequest digest. */
            digest: string;

            /** ReadContentRequest offset. */
            offset: number;

            /** ReadContentRequest size. */
            size: number;

            /**
             * Creates a new ReadContentRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadContentRequest instance
             */
            static create(properties: buildkit.session.ReadContentRequest.$Shape): buildkit.session.ReadContentRequest & buildkit.session.ReadContentRequest.$Shape;
            static create(properties?: buildkit.session.ReadContentRequest.$Properties): buildkit.session.ReadContentRequest;

            /**
             * Encodes the specified ReadContentRequest message. Does not implicitly {@link buildkit.session.ReadContentRequest.verify|verify} messages.
             * @param message ReadContentRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.ReadContentRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadContentRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.ReadContentRequest & buildkit.session.ReadContentRequest.$Shape} ReadContentRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.ReadContentRequest & buildkit.session.ReadContentRequest.$Shape;
        }

        namespace ReadContentRequest {

            /** Properties of a ReadContentRequest. */
            interface $Properties {

                /** ReadContentRequest digest */
                digest?: (string|null);

                /** ReadContentRequest offset */
                offset?: (number|null);

                /** ReadContentRequest size */
                size?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadContentRequest. */
            type $Shape = buildkit.session.ReadContentRequest.$Properties;
        }

        /**
         * Properties of a ContentInfoRequest.
         * @deprecated Use buildkit.session.ContentInfoRequest.$Properties instead.
         */
        interface IContentInfoRequest extends buildkit.session.ContentInfoRequest.$Properties {
        }

        /** Represents a ContentInfoRequest. */
        class ContentInfoRequest {

            /**
             * Constructs a new ContentInfoRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.ContentInfoRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ContentInfoRequest digest. */
            digest: string;

            /**
             * Creates a new ContentInfoRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ContentInfoRequest instance
             */
            static create(properties: buildkit.session.ContentInfoRequest.$Shape): buildkit.session.ContentInfoRequest & buildkit.session.ContentInfoRequest.$Shape;
            static create(properties?: buildkit.session.ContentInfoRequest.$Properties): buildkit.session.ContentInfoRequest;

            /**
             * Encodes the specified ContentInfoRequest message. Does not implicitly {@link buildkit.session.ContentInfoRequest.verify|verify} messages.
             * @param message ContentInfoRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.ContentInfoRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ContentInfoRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.ContentInfoRequest & buildkit.session.ContentInfoRequest.$Shape} ContentInfoRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.ContentInfoRequest & buildkit.session.ContentInfoRequest.$Shape;
        }

        namespace ContentInfoRequest {

            /** Properties of a ContentInfoRequest. */
            interface $Properties {

                /** ContentInfoRequest digest */
                digest?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ContentInfoRequest. */
            type $Shape = buildkit.session.ContentInfoRequest.$Properties;
        }

        /**
         * Properties of a ContentInfo.
         * @deprecated Use buildkit.session.ContentInfo.$Properties instead.
         */
        interface IContentInfo extends buildkit.session.ContentInfo.$Properties {
        }

        /** Represents a ContentInfo. */
        class ContentInfo {

            /**
             * Constructs a new ContentInfo.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.ContentInfo.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ContentInfo digest. */
            digest: string;

            /** ContentInfo size. */
            size: number;

            /**
             * Creates a new ContentInfo instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ContentInfo instance
             */
            static create(properties: buildkit.session.ContentInfo.$Shape): buildkit.session.ContentInfo & buildkit.session.ContentInfo.$Shape;
            static create(properties?: buildkit.session.ContentInfo.$Properties): buildkit.session.ContentInfo;

            /**
             * Encodes the specified ContentInfo message. Does not implicitly {@link buildkit.session.ContentInfo.verify|verify} messages.
             * @param message ContentInfo message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.ContentInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ContentInfo message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.ContentInfo & buildkit.session.ContentInfo.$Shape} ContentInfo
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.ContentInfo & buildkit.session.ContentInfo.$Shape;
        }

        namespace ContentInfo {

            /** Properties of a ContentInfo. */
            interface $Properties {

                /** ContentInfo digest */
                digest?: (string|null);

                /** ContentInfo size */
                size?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ContentInfo. */
            type $Shape = buildkit.session.ContentInfo.$Properties;
        }

        /**
         * Properties of a ContentInfoResponse.
         * @deprecated Use buildkit.session.ContentInfoResponse.$Properties instead.
         */
        interface IContentInfoResponse extends buildkit.session.ContentInfoResponse.$Properties {
        }

        /** Represents a ContentInfoResponse. */
        class ContentInfoResponse {

            /**
             * Constructs a new ContentInfoResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.ContentInfoResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ContentInfoResponse info. */
            info?: (buildkit.session.ContentInfo.$Properties|null);

            /**
             * Creates a new ContentInfoResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ContentInfoResponse instance
             */
            static create(properties: buildkit.session.ContentInfoResponse.$Shape): buildkit.session.ContentInfoResponse & buildkit.session.ContentInfoResponse.$Shape;
            static create(properties?: buildkit.session.ContentInfoResponse.$Properties): buildkit.session.ContentInfoResponse;

            /**
             * Encodes the specified ContentInfoResponse message. Does not implicitly {@link buildkit.session.ContentInfoResponse.verify|verify} messages.
             * @param message ContentInfoResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.ContentInfoResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ContentInfoResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.ContentInfoResponse & buildkit.session.ContentInfoResponse.$Shape} ContentInfoResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.ContentInfoResponse & buildkit.session.ContentInfoResponse.$Shape;
        }

        namespace ContentInfoResponse {

            /** Properties of a ContentInfoResponse. */
            interface $Properties {

                /** ContentInfoResponse info */
                info?: (buildkit.session.ContentInfo.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ContentInfoResponse. */
            type $Shape = buildkit.session.ContentInfoResponse.$Properties;
        }

        /**
         * Properties of a ReadContentResponse.
         * @deprecated Use buildkit.session.ReadContentResponse.$Properties instead.
         */
        interface IReadContentResponse extends buildkit.session.ReadContentResponse.$Properties {
        }

        /** Represents a ReadContentResponse. */
        class ReadContentResponse {

            /**
             * Constructs a new ReadContentResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.ReadContentResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadContentResponse offset. */
            offset: number;

            /** ReadContentResponse data. */
            data: Uint8Array;

            /**
             * Creates a new ReadContentResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReadContentResponse instance
             */
            static create(properties: buildkit.session.ReadContentResponse.$Shape): buildkit.session.ReadContentResponse & buildkit.session.ReadContentResponse.$Shape;
            static create(properties?: buildkit.session.ReadContentResponse.$Properties): buildkit.session.ReadContentResponse;

            /**
             * Encodes the specified ReadContentResponse message. Does not implicitly {@link buildkit.session.ReadContentResponse.verify|verify} messages.
             * @param message ReadContentResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.ReadContentResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadContentResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.ReadContentResponse & buildkit.session.ReadContentResponse.$Shape} ReadContentResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.ReadContentResponse & buildkit.session.ReadContentResponse.$Shape;
        }

        namespace ReadContentResponse {

            /** Properties of a ReadContentResponse. */
            interface $Properties {

                /** ReadContentResponse offset */
                offset?: (number|null);

                /** ReadContentResponse data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadContentResponse. */
            type $Shape = buildkit.session.ReadContentResponse.$Properties;
        }

        /**
         * Properties of a WriteContentRequest.
         * @deprecated Use buildkit.session.WriteContentRequest.$Properties instead.
         */
        interface IWriteContentRequest extends buildkit.session.WriteContentRequest.$Properties {
        }

        /** Represents a WriteContentRequest. */
        class WriteContentRequest {

            /**
             * Constructs a new WriteContentRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.WriteContentRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WriteContentRequest action. */
            action: buildkit.session.WriteContentRequest.Action;

            /** WriteContentRequest ref. */
            ref: string;

            /** WriteContentRequest total. */
            total: number;

            /** WriteContentRequest expected. */
            expected: string;

            /** WriteContentRequest offset. */
            offset: number;

            /** WriteContentRequest data. */
            data: Uint8Array;

            /**
             * Creates a new WriteContentRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WriteContentRequest instance
             */
            static create(properties: buildkit.session.WriteContentRequest.$Shape): buildkit.session.WriteContentRequest & buildkit.session.WriteContentRequest.$Shape;
            static create(properties?: buildkit.session.WriteContentRequest.$Properties): buildkit.session.WriteContentRequest;

            /**
             * Encodes the specified WriteContentRequest message. Does not implicitly {@link buildkit.session.WriteContentRequest.verify|verify} messages.
             * @param message WriteContentRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.WriteContentRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteContentRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.WriteContentRequest & buildkit.session.WriteContentRequest.$Shape} WriteContentRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.WriteContentRequest & buildkit.session.WriteContentRequest.$Shape;
        }

        namespace WriteContentRequest {

            /** Properties of a WriteContentRequest. */
            interface $Properties {

                /** WriteContentRequest action */
                action?: (buildkit.session.WriteContentRequest.Action|null);

                /** WriteContentRequest ref */
                ref?: (string|null);

                /** WriteContentRequest total */
                total?: (number|null);

                /** WriteContentRequest expected */
                expected?: (string|null);

                /** WriteContentRequest offset */
                offset?: (number|null);

                /** WriteContentRequest data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WriteContentRequest. */
            type $Shape = buildkit.session.WriteContentRequest.$Properties;

            /** Action enum. */
            enum Action {

                /** STAT value */
                STAT = 0,

                /** WRITE value */
                WRITE = 1,

                /** COMMIT value */
                COMMIT = 2
            }
        }

        /**
         * Properties of a WriteContentResponse.
         * @deprecated Use buildkit.session.WriteContentResponse.$Properties instead.
         */
        interface IWriteContentResponse extends buildkit.session.WriteContentResponse.$Properties {
        }

        /** Represents a WriteContentResponse. */
        class WriteContentResponse {

            /**
             * Constructs a new WriteContentResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: buildkit.session.WriteContentResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WriteContentResponse offset. */
            offset: number;

            /** WriteContentResponse digest. */
            digest: string;

            /**
             * Creates a new WriteContentResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WriteContentResponse instance
             */
            static create(properties: buildkit.session.WriteContentResponse.$Shape): buildkit.session.WriteContentResponse & buildkit.session.WriteContentResponse.$Shape;
            static create(properties?: buildkit.session.WriteContentResponse.$Properties): buildkit.session.WriteContentResponse;

            /**
             * Encodes the specified WriteContentResponse message. Does not implicitly {@link buildkit.session.WriteContentResponse.verify|verify} messages.
             * @param message WriteContentResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: buildkit.session.WriteContentResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteContentResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {buildkit.session.WriteContentResponse & buildkit.session.WriteContentResponse.$Shape} WriteContentResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): buildkit.session.WriteContentResponse & buildkit.session.WriteContentResponse.$Shape;
        }

        namespace WriteContentResponse {

            /** Properties of a WriteContentResponse. */
            interface $Properties {

                /** WriteContentResponse offset */
                offset?: (number|null);

                /** WriteContentResponse digest */
                digest?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WriteContentResponse. */
            type $Shape = buildkit.session.WriteContentResponse.$Properties;
        }
    }
}
