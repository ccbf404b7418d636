namespace FedActors.Torch.Native;

/// <summary>
/// Relaxes the symbol versions that a shared library requires. TorchSharp's library is built with GCC 13 and requires symbol
/// versions that are missing from the libstdc++ of Debian 12, Ubuntu 22.04 and RHEL 9. The affected symbols are never called.
/// </summary>
/// <remarks>
/// It edits the sections .gnu.version_r (required versions) and .gnu.version (the version of each symbol), as described in the
/// Linux Standard Base, for 64-bit little-endian files.
/// </remarks>
internal static class SymbolVersions
{
    private const uint NeededVersions = 0x6ffffffe, VersionOfSymbols = 0x6fffffff;
    private const ushort Weak = 2, Unversioned = 1;

    /// <summary>Makes the given versions optional, so that the library loads without them.</summary>
    /// <param name="library">The file's bytes, changed in place.</param>
    public static void Forgive(Span<byte> library, ReadOnlySpan<string> versions)
    {
        int sections = (int)Read<ulong>(library, 40), size = Read<ushort>(library, 58), count = Read<ushort>(library, 60);
        Section needed = default, symbols = default;
        for (int i = 0; i < count; i++)
        {
            Section section = Section.At(library, sections + (i * size));
            needed = section.Type == NeededVersions ? section : needed;
            symbols = section.Type == VersionOfSymbols ? section : symbols;
        }

        int names = Section.At(library, sections + (needed.Link * size)).Offset;
        var forgiven = new HashSet<ushort>();
        for (int file = needed.Offset, next = -1; needed.Length > 0 && next != 0; file += next)
        {
            next = Read<int>(library, file + 12);
            for (int version = file + Read<int>(library, file + 8), after = -1; after != 0; version += after)
            {
                after = Read<int>(library, version + 12);
                if (versions.Contains(Text(library[(names + Read<int>(library, version + 8))..])))
                {
                    Write(library, version + 4, Weak);
                    forgiven.Add(Read<ushort>(library, version + 6));
                }
            }
        }

        for (int symbol = symbols.Offset; symbol < symbols.Offset + symbols.Length; symbol += sizeof(ushort))
        {
            if (forgiven.Contains(Read<ushort>(library, symbol)))
            {
                Write(library, symbol, Unversioned);
            }
        }
    }

    private static string Text(ReadOnlySpan<byte> from) => Encoding.ASCII.GetString(from[..from.IndexOf((byte)0)]);

    private static T Read<T>(ReadOnlySpan<byte> library, int at) where T : struct => MemoryMarshal.Read<T>(library[at..]);

    private static void Write(Span<byte> library, int at, ushort value) => MemoryMarshal.Write(library[at..], value);

    private readonly record struct Section(uint Type, int Offset, int Length, int Link)
    {
        public static Section At(ReadOnlySpan<byte> library, int at) =>
            new(Read<uint>(library, at + 4), (int)Read<ulong>(library, at + 24), (int)Read<ulong>(library, at + 32), Read<int>(library, at + 40));
    }
}
