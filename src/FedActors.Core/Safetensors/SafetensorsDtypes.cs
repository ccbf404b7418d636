using System.Collections.Immutable;

namespace FedActors.Core.Safetensors;

/// <summary>The names and sizes of the element types.</summary>
internal static class SafetensorsDtypes
{
    private static readonly ImmutableArray<(string Text, int Bits)> Known =
    [
        ("BOOL", 8), ("F4", 4), ("F6_E2M3", 6), ("F6_E3M2", 6), ("U8", 8), ("I8", 8), ("F8_E5M2", 8), ("F8_E4M3", 8), ("F8_E8M0", 8),
        ("F8_E4M3FNUZ", 8), ("F8_E5M2FNUZ", 8), ("I16", 16), ("U16", 16), ("F16", 16), ("BF16", 16), ("I32", 32), ("U32", 32),
        ("F32", 32), ("C64", 64), ("F64", 64), ("I64", 64), ("U64", 64),
    ];

    public static string Text(this SafetensorsDtype dtype) => Known[(int)dtype].Text;

    public static int Bits(this SafetensorsDtype dtype) => Known[(int)dtype].Bits;

    public static SafetensorsDtype? Find(string text)
    {
        for (int i = 0; i < Known.Length; i++)
        {
            if (Known[i].Text == text)
            {
                return (SafetensorsDtype)i;
            }
        }

        return null;
    }
}

/// <summary>
/// The element types, in the format's canonical order. Writers sort tensors by element type, in descending order.
/// </summary>
internal enum SafetensorsDtype
{
    Bool,
    F4,
    F6E2M3,
    F6E3M2,
    U8,
    I8,
    F8E5M2,
    F8E4M3,
    F8E8M0,
    F8E4M3Fnuz,
    F8E5M2Fnuz,
    I16,
    U16,
    F16,
    BF16,
    I32,
    U32,
    F32,
    C64,
    F64,
    I64,
    U64,
}
