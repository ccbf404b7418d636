namespace FedActors.Core.Payloads;

/// <summary>
/// A sum that a site has helped to unmask, with all that a leader needs to form exactly that sum again. Unmasking it again
/// discloses nothing (decision 52).
/// </summary>
/// <param name="Id">The digest of the sites and of their tags of their inputs.</param>
internal sealed record OpenedSum(
    Sha256Digest Id, Sha256Digest Model, RoundNumber Round, RingEncoding Encoding, RingLayout? Layout,
    IReadOnlyList<OpenedSum.Member> Members)
{
    /// <summary>The tags of a larger cohort would not fit into a message.</summary>
    public const int SitesMax = 128;

    public const int BytesMax = 1 << 14, TagBytesMax = 128;

    public bool IsNarrow => Layout is { IsNarrow: true };

    public ClientId[] Sites => [.. Members.Select(member => member.Site)];

    /// <summary>Reads consecutive results of <see cref="ToBytes"/>. Returns null if they are cut off.</summary>
    public static List<OpenedSum>? ReadAll(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        List<OpenedSum> sums = [];
        try
        {
            while (reader.BaseStream.Position < bytes.Length)
            {
                sums.Add(Read(reader));
            }

            return sums;
        }
        catch (EndOfStreamException)
        {
            return null;
        }
    }

    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        Span<byte> digests = stackalloc byte[2 * SHA256.HashSizeInBytes];
        Id.CopyTo(digests[..SHA256.HashSizeInBytes]);
        Model.CopyTo(digests[SHA256.HashSizeInBytes..]);
        writer.Write(digests);
        writer.Write(Round.Value);
        writer.Write((byte)Encoding.RingBits);
        writer.Write(Encoding.ValueMax);
        writer.Write(Encoding.WeightMax);
        writer.Write((sbyte)Encoding.Exponent);
        writer.Write((ushort)(Layout?.Parts.Count ?? 0));
        writer.Write(Layout?.ToBytes() ?? []);
        writer.Write((byte)Members.Count);
        foreach (Member member in Members)
        {
            writer.Write(member.Site.Value);
            writer.Write((byte)member.Slot);
        }

        return bytes.ToArray();
    }

    public bool Equals(OpenedSum? other) => other is not null && ToBytes().AsSpan().SequenceEqual(other.ToBytes());

    public override int GetHashCode() => Round.Value;

    private static OpenedSum Read(BinaryReader reader)
    {
        Sha256Digest id = new(Take(SHA256.HashSizeInBytes)), model = new(Take(SHA256.HashSizeInBytes));
        var round = new RoundNumber(reader.ReadInt32());
        var encoding = new RingEncoding(reader.ReadByte(), reader.ReadSingle(), reader.ReadInt64(), reader.ReadSByte());
        byte[] parts = Take(reader.ReadUInt16() * RingLayout.PartBytes);
        var members = new Member[reader.ReadByte()];
        for (int i = 0; i < members.Length; i++)
        {
            members[i] = new Member(new ClientId(reader.ReadInt32()), reader.ReadByte());
        }

        return new OpenedSum(id, model, round, encoding, parts.Length == 0 ? null : RingLayout.Read(parts), members);

        byte[] Take(int count)
        {
            var bytes = new byte[count];
            reader.BaseStream.ReadExactly(bytes);
            return bytes;
        }
    }

    /// <param name="Slot">The site's slot when the sum was first formed, on which the site's rounding depends.</param>
    public readonly record struct Member(ClientId Site, int Slot);
}
