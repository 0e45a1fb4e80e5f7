// Written by pbts 2.7.1, checksum 898de60fbd185cce6c9344e5898a85c48e4e7c3d7fa2a881c470d40e7bc3b7d5
import * as $protobuf from "protobufjs";
import Long = require("long");

/** Namespace csi. */
export namespace csi {

    /** Namespace v1. */
    namespace v1 {

        /**
         * Properties of an Empty.
         * @deprecated Use csi.v1.Empty.$Properties instead.
         */
        interface IEmpty extends csi.v1.Empty.$Properties {
        }

        /** Represents an Empty. */
        class Empty {

            /**
             * Constructs a new Empty.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.Empty.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Creates a new Empty instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Empty instance
             */
            static create(properties: csi.v1.Empty.$Shape): csi.v1.Empty & csi.v1.Empty.$Shape;
            static create(properties?: csi.v1.Empty.$Properties): csi.v1.Empty;

            /**
             * Encodes the specified Empty message. Does not implicitly {@link csi.v1.Empty.verify|verify} messages.
             * @param message Empty message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.Empty.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Empty message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.Empty & csi.v1.Empty.$Shape} Empty
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.Empty & csi.v1.Empty.$Shape;
        }

        namespace Empty {

            /** Properties of an Empty. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Empty. */
            type $Shape = csi.v1.Empty.$Properties;
        }

        /**
         * Properties of a BoolValue.
         * @deprecated Use csi.v1.BoolValue.$Properties instead.
         */
        interface IBoolValue extends csi.v1.BoolValue.$Properties {
        }

        /** Represents a BoolValue. */
        class BoolValue {

            /**
             * Constructs a new BoolValue.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.BoolValue.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BoolValue value. */
            value: boolean;

            /**
             * Creates a new BoolValue instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BoolValue instance
             */
            static create(properties: csi.v1.BoolValue.$Shape): csi.v1.BoolValue & csi.v1.BoolValue.$Shape;
            static create(properties?: csi.v1.BoolValue.$Properties): csi.v1.BoolValue;

            /**
             * Encodes the specified BoolValue message. Does not implicitly {@link csi.v1.BoolValue.verify|verify} messages.
             * @param message BoolValue message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.BoolValue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BoolValue message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.BoolValue & csi.v1.BoolValue.$Shape} BoolValue
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.BoolValue & csi.v1.BoolValue.$Shape;
        }

        namespace BoolValue {

            /** Properties of a BoolValue. */
            interface $Properties {

                /** BoolValue value */
                value?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BoolValue. */
            type $Shape = csi.v1.BoolValue.$Properties;
        }

        /**
         * Properties of a ProbeResponse.
         * @deprecated Use csi.v1.ProbeResponse.$Properties instead.
         */
        interface IProbeResponse extends csi.v1.ProbeResponse.$Properties {
        }

        /** Represents a ProbeResponse. */
        class ProbeResponse {

            /**
             * Constructs a new ProbeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.ProbeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProbeResponse ready. */
            ready?: (csi.v1.BoolValue.$Properties|null);

            /**
             * Creates a new ProbeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ProbeResponse instance
             */
            static create(properties: csi.v1.ProbeResponse.$Shape): csi.v1.ProbeResponse & csi.v1.ProbeResponse.$Shape;
            static create(properties?: csi.v1.ProbeResponse.$Properties): csi.v1.ProbeResponse;

            /**
             * Encodes the specified ProbeResponse message. Does not implicitly {@link csi.v1.ProbeResponse.verify|verify} messages.
             * @param message ProbeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.ProbeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProbeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.ProbeResponse & csi.v1.ProbeResponse.$Shape} ProbeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.ProbeResponse & csi.v1.ProbeResponse.$Shape;
        }

        namespace ProbeResponse {

            /** Properties of a ProbeResponse. */
            interface $Properties {

                /** ProbeResponse ready */
                ready?: (csi.v1.BoolValue.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProbeResponse. */
            type $Shape = csi.v1.ProbeResponse.$Properties;
        }

        /**
         * Properties of a CapabilityType.
         * @deprecated Use csi.v1.CapabilityType.$Properties instead.
         */
        interface ICapabilityType extends csi.v1.CapabilityType.$Properties {
        }

        /** Represents a CapabilityType. */
        class CapabilityType {

            /**
             * Constructs a new CapabilityType.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.CapabilityType.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CapabilityType type. */
            type: number;

            /**
             * Creates a new CapabilityType instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CapabilityType instance
             */
            static create(properties: csi.v1.CapabilityType.$Shape): csi.v1.CapabilityType & csi.v1.CapabilityType.$Shape;
            static create(properties?: csi.v1.CapabilityType.$Properties): csi.v1.CapabilityType;

            /**
             * Encodes the specified CapabilityType message. Does not implicitly {@link csi.v1.CapabilityType.verify|verify} messages.
             * @param message CapabilityType message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.CapabilityType.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CapabilityType message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.CapabilityType & csi.v1.CapabilityType.$Shape} CapabilityType
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.CapabilityType & csi.v1.CapabilityType.$Shape;
        }

        namespace CapabilityType {

            /** Properties of a CapabilityType. */
            interface $Properties {

                /** CapabilityType type */
                type?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CapabilityType. */
            type $Shape = csi.v1.CapabilityType.$Properties;
        }

        /**
         * Properties of a Capability.
         * @deprecated Use csi.v1.Capability.$Properties instead.
         */
        interface ICapability extends csi.v1.Capability.$Properties {
        }

        /** Represents a Capability. */
        class Capability {

            /**
             * Constructs a new Capability.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.Capability.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Capability kind. */
            kind?: (csi.v1.CapabilityType.$Properties|null);

            /**
             * Creates a new Capability instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Capability instance
             */
            static create(properties: csi.v1.Capability.$Shape): csi.v1.Capability & csi.v1.Capability.$Shape;
            static create(properties?: csi.v1.Capability.$Properties): csi.v1.Capability;

            /**
             * Encodes the specified Capability message. Does not implicitly {@link csi.v1.Capability.verify|verify} messages.
             * @param message Capability message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.Capability.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Capability message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.Capability & csi.v1.Capability.$Shape} Capability
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.Capability & csi.v1.Capability.$Shape;
        }

        namespace Capability {

            /** Properties of a Capability. */
            interface $Properties {

                /** Capability kind */
                kind?: (csi.v1.CapabilityType.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Capability. */
            type $Shape = csi.v1.Capability.$Properties;
        }

        /**
         * Properties of a CapabilitiesResponse.
         * @deprecated Use csi.v1.CapabilitiesResponse.$Properties instead.
         */
        interface ICapabilitiesResponse extends csi.v1.CapabilitiesResponse.$Properties {
        }

        /** Represents a CapabilitiesResponse. */
        class CapabilitiesResponse {

            /**
             * Constructs a new CapabilitiesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.CapabilitiesResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CapabilitiesResponse capabilities. */
            capabilities: csi.v1.Capability.$Properties[];

            /**
             * Creates a new CapabilitiesResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CapabilitiesResponse instance
             */
            static create(properties: csi.v1.CapabilitiesResponse.$Shape): csi.v1.CapabilitiesResponse & csi.v1.CapabilitiesResponse.$Shape;
            static create(properties?: csi.v1.CapabilitiesResponse.$Properties): csi.v1.CapabilitiesResponse;

            /**
             * Encodes the specified CapabilitiesResponse message. Does not implicitly {@link csi.v1.CapabilitiesResponse.verify|verify} messages.
             * @param message CapabilitiesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.CapabilitiesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CapabilitiesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.CapabilitiesResponse & csi.v1.CapabilitiesResponse.$Shape} CapabilitiesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.CapabilitiesResponse & csi.v1.CapabilitiesResponse.$Shape;
        }

        namespace CapabilitiesResponse {

            /** Properties of a CapabilitiesResponse. */
            interface $Properties {

                /** CapabilitiesResponse capabilities */
                capabilities?: (csi.v1.Capability.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CapabilitiesResponse. */
            type $Shape = csi.v1.CapabilitiesResponse.$Properties;
        }

        /**
         * Properties of a MountAccess.
         * @deprecated Use csi.v1.MountAccess.$Properties instead.
         */
        interface IMountAccess extends csi.v1.MountAccess.$Properties {
        }

        /** Represents a MountAccess. */
        class MountAccess {

            /**
             * Constructs a new MountAccess.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.MountAccess.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MountAccess fsType. */
            fsType: string;

            /** MountAccess mountFlags. */
            mountFlags: string[];

            /**
             * Creates a new MountAccess instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MountAccess instance
             */
            static create(properties: csi.v1.MountAccess.$Shape): csi.v1.MountAccess & csi.v1.MountAccess.$Shape;
            static create(properties?: csi.v1.MountAccess.$Properties): csi.v1.MountAccess;

            /**
             * Encodes the specified MountAccess message. Does not implicitly {@link csi.v1.MountAccess.verify|verify} messages.
             * @param message MountAccess message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.MountAccess.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MountAccess message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.MountAccess & csi.v1.MountAccess.$Shape} MountAccess
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.MountAccess & csi.v1.MountAccess.$Shape;
        }

        namespace MountAccess {

            /** Properties of a MountAccess. */
            interface $Properties {

                /** MountAccess fsType */
                fsType?: (string|null);

                /** MountAccess mountFlags */
                mountFlags?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MountAccess. */
            type $Shape = csi.v1.MountAccess.$Properties;
        }

        /**
         * Properties of a VolumeCapability.
         * @deprecated Use csi.v1.VolumeCapability.$Properties instead.
         */
        interface IVolumeCapability extends csi.v1.VolumeCapability.$Properties {
        }

        /** Represents a VolumeCapability. */
        class VolumeCapability {

            /**
             * Constructs a new VolumeCapability.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.VolumeCapability.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VolumeCapability block. */
            block?: (csi.v1.Empty.$Properties|null);

            /** VolumeCapability mount. */
            mount?: (csi.v1.MountAccess.$Properties|null);

            /** VolumeCapability accessMode. */
            accessMode?: (csi.v1.AccessMode.$Properties|null);

            /** VolumeCapability accessType. */
            accessType?: ("block"|"mount");

            /**
             * Creates a new VolumeCapability instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VolumeCapability instance
             */
            static create(properties: csi.v1.VolumeCapability.$Shape): csi.v1.VolumeCapability & csi.v1.VolumeCapability.$Shape;
            static create(properties?: csi.v1.VolumeCapability.$Properties): csi.v1.VolumeCapability;

            /**
             * Encodes the specified VolumeCapability message. Does not implicitly {@link csi.v1.VolumeCapability.verify|verify} messages.
             * @param message VolumeCapability message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.VolumeCapability.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VolumeCapability message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.VolumeCapability & csi.v1.VolumeCapability.$Shape} VolumeCapability
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.VolumeCapability & csi.v1.VolumeCapability.$Shape;
        }

        namespace VolumeCapability {

            /** Properties of a VolumeCapability. */
            interface $Properties {

                /** VolumeCapability block */
                block?: (csi.v1.Empty.$Properties|null);

                /** VolumeCapability mount */
                mount?: (csi.v1.MountAccess.$Properties|null);

                /** VolumeCapability accessMode */
                accessMode?: (csi.v1.AccessMode.$Properties|null);

                /** VolumeCapability accessType */
                accessType?: ("block"|"mount");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a VolumeCapability. */
            type $Shape = {
              block?: csi.v1.Empty.$Shape|null;
              mount?: csi.v1.MountAccess.$Shape|null;
              accessMode?: csi.v1.AccessMode.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ accessType?: undefined; block?: null; mount?: null }|{ accessType?: "block"; block: csi.v1.Empty.$Shape; mount?: null }|{ accessType?: "mount"; block?: null; mount: csi.v1.MountAccess.$Shape })
            );
        }

        /**
         * Properties of an AccessMode.
         * @deprecated Use csi.v1.AccessMode.$Properties instead.
         */
        interface IAccessMode extends csi.v1.AccessMode.$Properties {
        }

        /** Represents an AccessMode. */
        class AccessMode {

            /**
             * Constructs a new AccessMode.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.AccessMode.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AccessMode mode. */
            mode: number;

            /**
             * Creates a new AccessMode instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AccessMode instance
             */
            static create(properties: csi.v1.AccessMode.$Shape): csi.v1.AccessMode & csi.v1.AccessMode.$Shape;
            static create(properties?: csi.v1.AccessMode.$Properties): csi.v1.AccessMode;

            /**
             * Encodes the specified AccessMode message. Does not implicitly {@link csi.v1.AccessMode.verify|verify} messages.
             * @param message AccessMode message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.AccessMode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessMode message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.AccessMode & csi.v1.AccessMode.$Shape} AccessMode
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.AccessMode & csi.v1.AccessMode.$Shape;
        }

        namespace AccessMode {

            /** Properties of an AccessMode. */
            interface $Properties {

                /** AccessMode mode */
                mode?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AccessMode. */
            type $Shape = csi.v1.AccessMode.$Properties;
        }

        /**
         * Properties of a CapacityRange.
         * @deprecated Use csi.v1.CapacityRange.$Properties instead.
         */
        interface ICapacityRange extends csi.v1.CapacityRange.$Properties {
        }

        /** Represents a CapacityRange. */
        class CapacityRange {

            /**
             * Constructs a new CapacityRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.CapacityRange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CapacityRange requiredBytes. */
            requiredBytes: number;

            /** CapacityRange limitBytes. */
            limitBytes: number;

            /**
             * Creates a new CapacityRange instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CapacityRange instance
             */
            static create(properties: csi.v1.CapacityRange.$Shape): csi.v1.CapacityRange & csi.v1.CapacityRange.$Shape;
            static create(properties?: csi.v1.CapacityRange.$Properties): csi.v1.CapacityRange;

            /**
             * Encodes the specified CapacityRange message. Does not implicitly {@link csi.v1.CapacityRange.verify|verify} messages.
             * @param message CapacityRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.CapacityRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CapacityRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.CapacityRange & csi.v1.CapacityRange.$Shape} CapacityRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.CapacityRange & csi.v1.CapacityRange.$Shape;
        }

        namespace CapacityRange {

            /** Properties of a CapacityRange. */
            interface $Properties {

                /** CapacityRange requiredBytes */
                requiredBytes?: (number|null);

                /** CapacityRange limitBytes */
                limitBytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CapacityRange. */
            type $Shape = csi.v1.CapacityRange.$Properties;
        }

        /**
         * Properties of a Topology.
         * @deprecated Use csi.v1.Topology.$Properties instead.
         */
        interface ITopology extends csi.v1.Topology.$Properties {
        }

        /** Represents a Topology. */
        class Topology {

            /**
             * Constructs a new Topology.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.Topology.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Topology segments. */
            segments: { [k: string]: string };

            /**
             * Creates a new Topology instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Topology instance
             */
            static create(properties: csi.v1.Topology.$Shape): csi.v1.Topology & csi.v1.Topology.$Shape;
            static create(properties?: csi.v1.Topology.$Properties): csi.v1.Topology;

            /**
             * Encodes the specified Topology message. Does not implicitly {@link csi.v1.Topology.verify|verify} messages.
             * @param message Topology message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.Topology.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Topology message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.Topology & csi.v1.Topology.$Shape} Topology
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.Topology & csi.v1.Topology.$Shape;
        }

        namespace Topology {

            /** Properties of a Topology. */
            interface $Properties {

                /** Topology segments */
                segments?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Topology. */
            type $Shape = csi.v1.Topology.$Properties;
        }

        /**
         * Properties of a TopologyRequirement.
         * @deprecated Use csi.v1.TopologyRequirement.$Properties instead.
         */
        interface ITopologyRequirement extends csi.v1.TopologyRequirement.$Properties {
        }

        /** Represents a TopologyRequirement. */
        class TopologyRequirement {

            /**
             * Constructs a new TopologyRequirement.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.TopologyRequirement.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TopologyRequirement requisite. */
            requisite: csi.v1.Topology.$Properties[];

            /** TopologyRequirement preferred. */
            preferred: csi.v1.Topology.$Properties[];

            /**
             * Creates a new TopologyRequirement instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TopologyRequirement instance
             */
            static create(properties: csi.v1.TopologyRequirement.$Shape): csi.v1.TopologyRequirement & csi.v1.TopologyRequirement.$Shape;
            static create(properties?: csi.v1.TopologyRequirement.$Properties): csi.v1.TopologyRequirement;

            /**
             * Encodes the specified TopologyRequirement message. Does not implicitly {@link csi.v1.TopologyRequirement.verify|verify} messages.
             * @param message TopologyRequirement message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.TopologyRequirement.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TopologyRequirement message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.TopologyRequirement & csi.v1.TopologyRequirement.$Shape} TopologyRequirement
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.TopologyRequirement & csi.v1.TopologyRequirement.$Shape;
        }

        namespace TopologyRequirement {

            /** Properties of a TopologyRequirement. */
            interface $Properties {

                /** TopologyRequirement requisite */
                requisite?: (csi.v1.Topology.$Properties[]|null);

                /** TopologyRequirement preferred */
                preferred?: (csi.v1.Topology.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TopologyRequirement. */
            type $Shape = csi.v1.TopologyRequirement.$Properties;
        }

        /**
         * Properties of a CreateVolumeRequest.
         * @deprecated Use csi.v1.CreateVolumeRequest.$Properties instead.
         */
        interface ICreateVolumeRequest extends csi.v1.CreateVolumeRequest.$Properties {
        }

        /** Represents a CreateVolumeRequest. */
        class CreateVolumeRequest {

            /**
             * Constructs a new CreateVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.CreateVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CreateVolumeRequest name. */
            name: string;

            /** CreateVolumeRequest capacityRange. */
            capacityRange?: (csi.v1.CapacityRange.$Properties|null);

            /** CreateVolumeRequest volumeCapabilities. */
            volumeCapabilities: csi.v1.VolumeCapability.$Properties[];

            /** CreateVolumeRequest parameters. */
            parameters: { [k: string]: string };

            /** CreateVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /** CreateVolumeRequest accessibilityRequirements. */
            accessibilityRequirements?: (csi.v1.TopologyRequirement.$Properties|null);

            /**
             * Creates a new CreateVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CreateVolumeRequest instance
             */
            static create(properties: csi.v1.CreateVolumeRequest.$Shape): csi.v1.CreateVolumeRequest & csi.v1.CreateVolumeRequest.$Shape;
            static create(properties?: csi.v1.CreateVolumeRequest.$Properties): csi.v1.CreateVolumeRequest;

            /**
             * Encodes the specified CreateVolumeRequest message. Does not implicitly {@link csi.v1.CreateVolumeRequest.verify|verify} messages.
             * @param message CreateVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.CreateVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CreateVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.CreateVolumeRequest & csi.v1.CreateVolumeRequest.$Shape} CreateVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.CreateVolumeRequest & csi.v1.CreateVolumeRequest.$Shape;
        }

        namespace CreateVolumeRequest {

            /** Properties of a CreateVolumeRequest. */
            interface $Properties {

                /** CreateVolumeRequest name */
                name?: (string|null);

                /** CreateVolumeRequest capacityRange */
                capacityRange?: (csi.v1.CapacityRange.$Properties|null);

                /** CreateVolumeRequest volumeCapabilities */
                volumeCapabilities?: (csi.v1.VolumeCapability.$Properties[]|null);

                /** CreateVolumeRequest parameters */
                parameters?: ({ [k: string]: string }|null);

                /** CreateVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** CreateVolumeRequest accessibilityRequirements */
                accessibilityRequirements?: (csi.v1.TopologyRequirement.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CreateVolumeRequest. */
            type $Shape = {
              name?: string|null;
              capacityRange?: csi.v1.CapacityRange.$Shape|null;
              volumeCapabilities?: csi.v1.VolumeCapability.$Shape[]|null;
              parameters?: { [k: string]: string }|null;
              secrets?: { [k: string]: string }|null;
              accessibilityRequirements?: csi.v1.TopologyRequirement.$Shape|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a Volume.
         * @deprecated Use csi.v1.Volume.$Properties instead.
         */
        interface IVolume extends csi.v1.Volume.$Properties {
        }

        /** Represents a Volume. */
        class Volume {

            /**
             * Constructs a new Volume.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.Volume.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Volume capacityBytes. */
            capacityBytes: number;

            /** Volume volumeId. */
            volumeId: string;

            /** Volume volumeContext. */
            volumeContext: { [k: string]: string };

            /** Volume accessibleTopology. */
            accessibleTopology: csi.v1.Topology.$Properties[];

            /**
             * Creates a new Volume instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Volume instance
             */
            static create(properties: csi.v1.Volume.$Shape): csi.v1.Volume & csi.v1.Volume.$Shape;
            static create(properties?: csi.v1.Volume.$Properties): csi.v1.Volume;

            /**
             * Encodes the specified Volume message. Does not implicitly {@link csi.v1.Volume.verify|verify} messages.
             * @param message Volume message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.Volume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Volume message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.Volume & csi.v1.Volume.$Shape} Volume
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.Volume & csi.v1.Volume.$Shape;
        }

        namespace Volume {

            /** Properties of a Volume. */
            interface $Properties {

                /** Volume capacityBytes */
                capacityBytes?: (number|null);

                /** Volume volumeId */
                volumeId?: (string|null);

                /** Volume volumeContext */
                volumeContext?: ({ [k: string]: string }|null);

                /** Volume accessibleTopology */
                accessibleTopology?: (csi.v1.Topology.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Volume. */
            type $Shape = csi.v1.Volume.$Properties;
        }

        /**
         * Properties of a CreateVolumeResponse.
         * @deprecated Use csi.v1.CreateVolumeResponse.$Properties instead.
         */
        interface ICreateVolumeResponse extends csi.v1.CreateVolumeResponse.$Properties {
        }

        /** Represents a CreateVolumeResponse. */
        class CreateVolumeResponse {

            /**
             * Constructs a new CreateVolumeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.CreateVolumeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CreateVolumeResponse volume. */
            volume?: (csi.v1.Volume.$Properties|null);

            /**
             * Creates a new CreateVolumeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CreateVolumeResponse instance
             */
            static create(properties: csi.v1.CreateVolumeResponse.$Shape): csi.v1.CreateVolumeResponse & csi.v1.CreateVolumeResponse.$Shape;
            static create(properties?: csi.v1.CreateVolumeResponse.$Properties): csi.v1.CreateVolumeResponse;

            /**
             * Encodes the specified CreateVolumeResponse message. Does not implicitly {@link csi.v1.CreateVolumeResponse.verify|verify} messages.
             * @param message CreateVolumeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.CreateVolumeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CreateVolumeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.CreateVolumeResponse & csi.v1.CreateVolumeResponse.$Shape} CreateVolumeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.CreateVolumeResponse & csi.v1.CreateVolumeResponse.$Shape;
        }

        namespace CreateVolumeResponse {

            /** Properties of a CreateVolumeResponse. */
            interface $Properties {

                /** CreateVolumeResponse volume */
                volume?: (csi.v1.Volume.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CreateVolumeResponse. */
            type $Shape = csi.v1.CreateVolumeResponse.$Properties;
        }

        /**
         * Properties of a DeleteVolumeRequest.
         * @deprecated Use csi.v1.DeleteVolumeRequest.$Properties instead.
         */
        interface IDeleteVolumeRequest extends csi.v1.DeleteVolumeRequest.$Properties {
        }

        /** Represents a DeleteVolumeRequest. */
        class DeleteVolumeRequest {

            /**
             * Constructs a new DeleteVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.DeleteVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteVolumeRequest volumeId. */
            volumeId: string;

            /** DeleteVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /**
             * Creates a new DeleteVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DeleteVolumeRequest instance
             */
            static create(properties: csi.v1.DeleteVolumeRequest.$Shape): csi.v1.DeleteVolumeRequest & csi.v1.DeleteVolumeRequest.$Shape;
            static create(properties?: csi.v1.DeleteVolumeRequest.$Properties): csi.v1.DeleteVolumeRequest;

            /**
             * Encodes the specified DeleteVolumeRequest message. Does not implicitly {@link csi.v1.DeleteVolumeRequest.verify|verify} messages.
             * @param message DeleteVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.DeleteVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.DeleteVolumeRequest & csi.v1.DeleteVolumeRequest.$Shape} DeleteVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.DeleteVolumeRequest & csi.v1.DeleteVolumeRequest.$Shape;
        }

        namespace DeleteVolumeRequest {

            /** Properties of a DeleteVolumeRequest. */
            interface $Properties {

                /** DeleteVolumeRequest volumeId */
                volumeId?: (string|null);

                /** DeleteVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteVolumeRequest. */
            type $Shape = csi.v1.DeleteVolumeRequest.$Properties;
        }

        /**
         * Properties of a ControllerPublishVolumeRequest.
         * @deprecated Use csi.v1.ControllerPublishVolumeRequest.$Properties instead.
         */
        interface IControllerPublishVolumeRequest extends csi.v1.ControllerPublishVolumeRequest.$Properties {
        }

        /** Represents a ControllerPublishVolumeRequest. */
        class ControllerPublishVolumeRequest {

            /**
             * Constructs a new ControllerPublishVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.ControllerPublishVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ControllerPublishVolumeRequest volumeId. */
            volumeId: string;

            /** ControllerPublishVolumeRequest nodeId. */
            nodeId: string;

            /** ControllerPublishVolumeRequest volumeCapability. */
            volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

            /** ControllerPublishVolumeRequest readonly. */
            readonly: boolean;

            /** ControllerPublishVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /** ControllerPublishVolumeRequest volumeContext. */
            volumeContext: { [k: string]: string };

            /**
             * Creates a new ControllerPublishVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ControllerPublishVolumeRequest instance
             */
            static create(properties: csi.v1.ControllerPublishVolumeRequest.$Shape): csi.v1.ControllerPublishVolumeRequest & csi.v1.ControllerPublishVolumeRequest.$Shape;
            static create(properties?: csi.v1.ControllerPublishVolumeRequest.$Properties): csi.v1.ControllerPublishVolumeRequest;

            /**
             * Encodes the specified ControllerPublishVolumeRequest message. Does not implicitly {@link csi.v1.ControllerPublishVolumeRequest.verify|verify} messages.
             * @param message ControllerPublishVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.ControllerPublishVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ControllerPublishVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.ControllerPublishVolumeRequest & csi.v1.ControllerPublishVolumeRequest.$Shape} ControllerPublishVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.ControllerPublishVolumeRequest & csi.v1.ControllerPublishVolumeRequest.$Shape;
        }

        namespace ControllerPublishVolumeRequest {

            /** Properties of a ControllerPublishVolumeRequest. */
            interface $Properties {

                /** ControllerPublishVolumeRequest volumeId */
                volumeId?: (string|null);

                /** ControllerPublishVolumeRequest nodeId */
                nodeId?: (string|null);

                /** ControllerPublishVolumeRequest volumeCapability */
                volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

                /** ControllerPublishVolumeRequest readonly */
                readonly?: (boolean|null);

                /** ControllerPublishVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** ControllerPublishVolumeRequest volumeContext */
                volumeContext?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ControllerPublishVolumeRequest. */
            type $Shape = {
              volumeId?: string|null;
              nodeId?: string|null;
              volumeCapability?: csi.v1.VolumeCapability.$Shape|null;
              readonly?: boolean|null;
              secrets?: { [k: string]: string }|null;
              volumeContext?: { [k: string]: string }|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a ControllerPublishVolumeResponse.
         * @deprecated Use csi.v1.ControllerPublishVolumeResponse.$Properties instead.
         */
        interface IControllerPublishVolumeResponse extends csi.v1.ControllerPublishVolumeResponse.$Properties {
        }

        /** Represents a ControllerPublishVolumeResponse. */
        class ControllerPublishVolumeResponse {

            /**
             * Constructs a new ControllerPublishVolumeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.ControllerPublishVolumeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ControllerPublishVolumeResponse publishContext. */
            publishContext: { [k: string]: string };

            /**
             * Creates a new ControllerPublishVolumeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ControllerPublishVolumeResponse instance
             */
            static create(properties: csi.v1.ControllerPublishVolumeResponse.$Shape): csi.v1.ControllerPublishVolumeResponse & csi.v1.ControllerPublishVolumeResponse.$Shape;
            static create(properties?: csi.v1.ControllerPublishVolumeResponse.$Properties): csi.v1.ControllerPublishVolumeResponse;

            /**
             * Encodes the specified ControllerPublishVolumeResponse message. Does not implicitly {@link csi.v1.ControllerPublishVolumeResponse.verify|verify} messages.
             * @param message ControllerPublishVolumeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.ControllerPublishVolumeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ControllerPublishVolumeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.ControllerPublishVolumeResponse & csi.v1.ControllerPublishVolumeResponse.$Shape} ControllerPublishVolumeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.ControllerPublishVolumeResponse & csi.v1.ControllerPublishVolumeResponse.$Shape;
        }

        namespace ControllerPublishVolumeResponse {

            /** Properties of a ControllerPublishVolumeResponse. */
            interface $Properties {

                /** ControllerPublishVolumeResponse publishContext */
                publishContext?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ControllerPublishVolumeResponse. */
            type $Shape = csi.v1.ControllerPublishVolumeResponse.$Properties;
        }

        /**
         * Properties of a ControllerUnpublishVolumeRequest.
         * @deprecated Use csi.v1.ControllerUnpublishVolumeRequest.$Properties instead.
         */
        interface IControllerUnpublishVolumeRequest extends csi.v1.ControllerUnpublishVolumeRequest.$Properties {
        }

        /** Represents a ControllerUnpublishVolumeRequest. */
        class ControllerUnpublishVolumeRequest {

            /**
             * Constructs a new ControllerUnpublishVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.ControllerUnpublishVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ControllerUnpublishVolumeRequest volumeId. */
            volumeId: string;

            /** ControllerUnpublishVolumeRequest nodeId. */
            nodeId: string;

            /** ControllerUnpublishVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /**
             * Creates a new ControllerUnpublishVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ControllerUnpublishVolumeRequest instance
             */
            static create(properties: csi.v1.ControllerUnpublishVolumeRequest.$Shape): csi.v1.ControllerUnpublishVolumeRequest & csi.v1.ControllerUnpublishVolumeRequest.$Shape;
            static create(properties?: csi.v1.ControllerUnpublishVolumeRequest.$Properties): csi.v1.ControllerUnpublishVolumeRequest;

            /**
             * Encodes the specified ControllerUnpublishVolumeRequest message. Does not implicitly {@link csi.v1.ControllerUnpublishVolumeRequest.verify|verify} messages.
             * @param message ControllerUnpublishVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.ControllerUnpublishVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ControllerUnpublishVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.ControllerUnpublishVolumeRequest & csi.v1.ControllerUnpublishVolumeRequest.$Shape} ControllerUnpublishVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.ControllerUnpublishVolumeRequest & csi.v1.ControllerUnpublishVolumeRequest.$Shape;
        }

        namespace ControllerUnpublishVolumeRequest {

            /** Properties of a ControllerUnpublishVolumeRequest. */
            interface $Properties {

                /** ControllerUnpublishVolumeRequest volumeId */
                volumeId?: (string|null);

                /** ControllerUnpublishVolumeRequest nodeId */
                nodeId?: (string|null);

                /** ControllerUnpublishVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ControllerUnpublishVolumeRequest. */
            type $Shape = csi.v1.ControllerUnpublishVolumeRequest.$Properties;
        }

        /**
         * Properties of a NodeStageVolumeRequest.
         * @deprecated Use csi.v1.NodeStageVolumeRequest.$Properties instead.
         */
        interface INodeStageVolumeRequest extends csi.v1.NodeStageVolumeRequest.$Properties {
        }

        /** Represents a NodeStageVolumeRequest. */
        class NodeStageVolumeRequest {

            /**
             * Constructs a new NodeStageVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.NodeStageVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NodeStageVolumeRequest volumeId. */
            volumeId: string;

            /** NodeStageVolumeRequest publishContext. */
            publishContext: { [k: string]: string };

            /** NodeStageVolumeRequest stagingTargetPath. */
            stagingTargetPath: string;

            /** NodeStageVolumeRequest volumeCapability. */
            volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

            /** NodeStageVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /** NodeStageVolumeRequest volumeContext. */
            volumeContext: { [k: string]: string };

            /**
             * Creates a new NodeStageVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeStageVolumeRequest instance
             */
            static create(properties: csi.v1.NodeStageVolumeRequest.$Shape): csi.v1.NodeStageVolumeRequest & csi.v1.NodeStageVolumeRequest.$Shape;
            static create(properties?: csi.v1.NodeStageVolumeRequest.$Properties): csi.v1.NodeStageVolumeRequest;

            /**
             * Encodes the specified NodeStageVolumeRequest message. Does not implicitly {@link csi.v1.NodeStageVolumeRequest.verify|verify} messages.
             * @param message NodeStageVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.NodeStageVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeStageVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.NodeStageVolumeRequest & csi.v1.NodeStageVolumeRequest.$Shape} NodeStageVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.NodeStageVolumeRequest & csi.v1.NodeStageVolumeRequest.$Shape;
        }

        namespace NodeStageVolumeRequest {

            /** Properties of a NodeStageVolumeRequest. */
            interface $Properties {

                /** NodeStageVolumeRequest volumeId */
                volumeId?: (string|null);

                /** NodeStageVolumeRequest publishContext */
                publishContext?: ({ [k: string]: string }|null);

                /** NodeStageVolumeRequest stagingTargetPath */
                stagingTargetPath?: (string|null);

                /** NodeStageVolumeRequest volumeCapability */
                volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

                /** NodeStageVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** NodeStageVolumeRequest volumeContext */
                volumeContext?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NodeStageVolumeRequest. */
            type $Shape = {
              volumeId?: string|null;
              publishContext?: { [k: string]: string }|null;
              stagingTargetPath?: string|null;
              volumeCapability?: csi.v1.VolumeCapability.$Shape|null;
              secrets?: { [k: string]: string }|null;
              volumeContext?: { [k: string]: string }|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a NodeUnstageVolumeRequest.
         * @deprecated Use csi.v1.NodeUnstageVolumeRequest.$Properties instead.
         */
        interface INodeUnstageVolumeRequest extends csi.v1.NodeUnstageVolumeRequest.$Properties {
        }

        /** Represents a NodeUnstageVolumeRequest. */
        class NodeUnstageVolumeRequest {

            /**
             * Constructs a new NodeUnstageVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.NodeUnstageVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NodeUnstageVolumeRequest volumeId. */
            volumeId: string;

            /** NodeUnstageVolumeRequest stagingTargetPath. */
            stagingTargetPath: string;

            /**
             * Creates a new NodeUnstageVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeUnstageVolumeRequest instance
             */
            static create(properties: csi.v1.NodeUnstageVolumeRequest.$Shape): csi.v1.NodeUnstageVolumeRequest & csi.v1.NodeUnstageVolumeRequest.$Shape;
            static create(properties?: csi.v1.NodeUnstageVolumeRequest.$Properties): csi.v1.NodeUnstageVolumeRequest;

            /**
             * Encodes the specified NodeUnstageVolumeRequest message. Does not implicitly {@link csi.v1.NodeUnstageVolumeRequest.verify|verify} messages.
             * @param message NodeUnstageVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.NodeUnstageVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeUnstageVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.NodeUnstageVolumeRequest & csi.v1.NodeUnstageVolumeRequest.$Shape} NodeUnstageVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.NodeUnstageVolumeRequest & csi.v1.NodeUnstageVolumeRequest.$Shape;
        }

        namespace NodeUnstageVolumeRequest {

            /** Properties of a NodeUnstageVolumeRequest. */
            interface $Properties {

                /** NodeUnstageVolumeRequest volumeId */
                volumeId?: (string|null);

                /** NodeUnstageVolumeRequest stagingTargetPath */
                stagingTargetPath?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NodeUnstageVolumeRequest. */
            type $Shape = csi.v1.NodeUnstageVolumeRequest.$Properties;
        }

        /**
         * Properties of a NodePublishVolumeRequest.
         * @deprecated Use csi.v1.NodePublishVolumeRequest.$Properties instead.
         */
        interface INodePublishVolumeRequest extends csi.v1.NodePublishVolumeRequest.$Properties {
        }

        /** Represents a NodePublishVolumeRequest. */
        class NodePublishVolumeRequest {

            /**
             * Constructs a new NodePublishVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.NodePublishVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NodePublishVolumeRequest volumeId. */
            volumeId: string;

            /** NodePublishVolumeRequest publishContext. */
            publishContext: { [k: string]: string };

            /** NodePublishVolumeRequest stagingTargetPath. */
            stagingTargetPath: string;

            /** NodePublishVolumeRequest targetPath. */
            targetPath: string;

            /** NodePublishVolumeRequest volumeCapability. */
            volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

            /** NodePublishVolumeRequest readonly. */
            readonly: boolean;

            /** NodePublishVolumeRequest secrets. */
            secrets: { [k: string]: string };

            /** NodePublishVolumeRequest volumeContext. */
            volumeContext: { [k: string]: string };

            /**
             * Creates a new NodePublishVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodePublishVolumeRequest instance
             */
            static create(properties: csi.v1.NodePublishVolumeRequest.$Shape): csi.v1.NodePublishVolumeRequest & csi.v1.NodePublishVolumeRequest.$Shape;
            static create(properties?: csi.v1.NodePublishVolumeRequest.$Properties): csi.v1.NodePublishVolumeRequest;

            /**
             * Encodes the specified NodePublishVolumeRequest message. Does not implicitly {@link csi.v1.NodePublishVolumeRequest.verify|verify} messages.
             * @param message NodePublishVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.NodePublishVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodePublishVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.NodePublishVolumeRequest & csi.v1.NodePublishVolumeRequest.$Shape} NodePublishVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.NodePublishVolumeRequest & csi.v1.NodePublishVolumeRequest.$Shape;
        }

        namespace NodePublishVolumeRequest {

            /** Properties of a NodePublishVolumeRequest. */
            interface $Properties {

                /** NodePublishVolumeRequest volumeId */
                volumeId?: (string|null);

                /** NodePublishVolumeRequest publishContext */
                publishContext?: ({ [k: string]: string }|null);

                /** NodePublishVolumeRequest stagingTargetPath */
                stagingTargetPath?: (string|null);

                /** NodePublishVolumeRequest targetPath */
                targetPath?: (string|null);

                /** NodePublishVolumeRequest volumeCapability */
                volumeCapability?: (csi.v1.VolumeCapability.$Properties|null);

                /** NodePublishVolumeRequest readonly */
                readonly?: (boolean|null);

                /** NodePublishVolumeRequest secrets */
                secrets?: ({ [k: string]: string }|null);

                /** NodePublishVolumeRequest volumeContext */
                volumeContext?: ({ [k: string]: string }|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NodePublishVolumeRequest. */
            type $Shape = {
              volumeId?: string|null;
              publishContext?: { [k: string]: string }|null;
              stagingTargetPath?: string|null;
              targetPath?: string|null;
              volumeCapability?: csi.v1.VolumeCapability.$Shape|null;
              readonly?: boolean|null;
              secrets?: { [k: string]: string }|null;
              volumeContext?: { [k: string]: string }|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a NodeUnpublishVolumeRequest.
         * @deprecated Use csi.v1.NodeUnpublishVolumeRequest.$Properties instead.
         */
        interface INodeUnpublishVolumeRequest extends csi.v1.NodeUnpublishVolumeRequest.$Properties {
        }

        /** Represents a NodeUnpublishVolumeRequest. */
        class NodeUnpublishVolumeRequest {

            /**
             * Constructs a new NodeUnpublishVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.NodeUnpublishVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NodeUnpublishVolumeRequest volumeId. */
            volumeId: string;

            /** NodeUnpublishVolumeRequest targetPath. */
            targetPath: string;

            /**
             * Creates a new NodeUnpublishVolumeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeUnpublishVolumeRequest instance
             */
            static create(properties: csi.v1.NodeUnpublishVolumeRequest.$Shape): csi.v1.NodeUnpublishVolumeRequest & csi.v1.NodeUnpublishVolumeRequest.$Shape;
            static create(properties?: csi.v1.NodeUnpublishVolumeRequest.$Properties): csi.v1.NodeUnpublishVolumeRequest;

            /**
             * Encodes the specified NodeUnpublishVolumeRequest message. Does not implicitly {@link csi.v1.NodeUnpublishVolumeRequest.verify|verify} messages.
             * @param message NodeUnpublishVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.NodeUnpublishVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeUnpublishVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.NodeUnpublishVolumeRequest & csi.v1.NodeUnpublishVolumeRequest.$Shape} NodeUnpublishVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.NodeUnpublishVolumeRequest & csi.v1.NodeUnpublishVolumeRequest.$Shape;
        }

        namespace NodeUnpublishVolumeRequest {

            /** Properties of a NodeUnpublishVolumeRequest. */
            interface $Properties {

                /** NodeUnpublishVolumeRequest volumeId */
                volumeId?: (string|null);

                /** NodeUnpublishVolumeRequest targetPath */
                targetPath?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NodeUnpublishVolumeRequest. */
            type $Shape = csi.v1.NodeUnpublishVolumeRequest.$Properties;
        }

        /**
         * Properties of a NodeGetInfoResponse.
         * @deprecated Use csi.v1.NodeGetInfoResponse.$Properties instead.
         */
        interface INodeGetInfoResponse extends csi.v1.NodeGetInfoResponse.$Properties {
        }

        /** Represents a NodeGetInfoResponse. */
        class NodeGetInfoResponse {

            /**
             * Constructs a new NodeGetInfoResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: csi.v1.NodeGetInfoResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** NodeGetInfoResponse nodeId. */
            nodeId: string;

            /** NodeGetInfoResponse maxVolumesPerNode. */
            maxVolumesPerNode: number;

            /** NodeGetInfoResponse accessibleTopology. */
            accessibleTopology?: (csi.v1.Topology.$Properties|null);

            /**
             * Creates a new NodeGetInfoResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeGetInfoResponse instance
             */
            static create(properties: csi.v1.NodeGetInfoResponse.$Shape): csi.v1.NodeGetInfoResponse & csi.v1.NodeGetInfoResponse.$Shape;
            static create(properties?: csi.v1.NodeGetInfoResponse.$Properties): csi.v1.NodeGetInfoResponse;

            /**
             * Encodes the specified NodeGetInfoResponse message. Does not implicitly {@link csi.v1.NodeGetInfoResponse.verify|verify} messages.
             * @param message NodeGetInfoResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: csi.v1.NodeGetInfoResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeGetInfoResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {csi.v1.NodeGetInfoResponse & csi.v1.NodeGetInfoResponse.$Shape} NodeGetInfoResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): csi.v1.NodeGetInfoResponse & csi.v1.NodeGetInfoResponse.$Shape;
        }

        namespace NodeGetInfoResponse {

            /** Properties of a NodeGetInfoResponse. */
            interface $Properties {

                /** NodeGetInfoResponse nodeId */
                nodeId?: (string|null);

                /** NodeGetInfoResponse maxVolumesPerNode */
                maxVolumesPerNode?: (number|null);

                /** NodeGetInfoResponse accessibleTopology */
                accessibleTopology?: (csi.v1.Topology.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a NodeGetInfoResponse. */
            type $Shape = csi.v1.NodeGetInfoResponse.$Properties;
        }
    }
}
