using System.IO.Compression;
using System.IO.Hashing;

namespace FedActors.Federation.Programs;

/// <summary>Reads a NuGet package and checks each entry's length and CRC-32, which .NET's ZIP reader does not do.</summary>
internal static class PackageArchive
{
    /// <param name="open">Returns the destination for the entry with this path, or null to skip the entry.</param>
    /// <exception cref="MalformedInputException">The package is damaged or cut short.</exception>
    public static void Extract(string file, Func<string, Stream?> open)
    {
        try
        {
            using ZipArchive package = ZipFile.OpenRead(file);
            foreach (ZipArchiveEntry entry in package.Entries)
            {
                using Stream? destination = open(entry.FullName);
                if (destination is not null)
                {
                    Copy(entry, destination);
                }
            }
        }
        catch (InvalidDataException error)
        {
            throw Damaged(file, error.Message);
        }
    }

    public static MalformedInputException Damaged(string file, string reason) => new(file, "the package is damaged: "
        + $"{reason.TrimEnd('.')}. Copy it again or, if it is in NuGet's cache, delete its folder. Then repeat the command.");

    private static void Copy(ZipArchiveEntry entry, Stream destination)
    {
        using Stream content = entry.Open();
        var checksum = new Crc32();
        var buffer = new byte[Math.Clamp(entry.Length, 1, 1 << 16)];
        long length = 0;
        for (int count; (count = content.Read(buffer)) > 0; length += count)
        {
            checksum.Append(buffer.AsSpan(0, count));
            destination.Write(buffer, 0, count);
        }

        if (length != entry.Length || checksum.GetCurrentHashAsUInt32() != entry.Crc32)
        {
            throw new InvalidDataException($"{entry.FullName} does not match its checksum");
        }
    }
}
