namespace FedActors.Sites.Recognition;

/// <summary>Stores <see cref="KnownRows"/> as arrays with their lengths, followed by the SHA-256 of their contents.</summary>
internal static class KnownRowsFile
{
    private const ulong Format = 1;

    /// <summary>A kill or a full disk leaves the former file.</summary>
    public static void Write(string path, KnownRows rows) => DurableFile.Replace(path, file =>
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        void Put<T>(params ReadOnlySpan<T> values)
            where T : unmanaged
        {
            file.Write(BitConverter.GetBytes(values.Length));
            file.Write(MemoryMarshal.AsBytes(values));
            hash.AppendData(MemoryMarshal.AsBytes(values));
        }

        Put(Format, rows.Secret, (ulong)rows.Revision, (ulong)rows.Columns.Length);
        Put<ulong>(rows.Ids);
        Put<int>(rows.SeenAt);
        Put<int>(rows.DoubtedAt);
        foreach (KnownColumn column in rows.Columns)
        {
            Put<char>(column.Name);
            Put<uint>(column.Codes);
            Put<CellChange>(column.Changes);
            Put(column.ShiftedAt);
        }

        Put<byte>(hash.GetCurrentHash());
    });

    /// <summary>Returns null if there is no file.</summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static KnownRows? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using FileStream file = DurableFile.OpenRead(path);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        T[] Take<T>()
            where T : unmanaged
        {
            Span<byte> prefix = stackalloc byte[sizeof(int)];
            int length = file.Read(prefix) == prefix.Length ? BitConverter.ToInt32(prefix) : -1;
            if (length < 0 || (long)length * Unsafe.SizeOf<T>() > file.Length - file.Position)
            {
                throw ReportDamage(path);
            }

            T[] values = GC.AllocateUninitializedArray<T>(length);
            file.ReadExactly(MemoryMarshal.AsBytes(values.AsSpan()));
            hash.AppendData(MemoryMarshal.AsBytes(values.AsSpan()));
            return values;
        }

        if (Take<ulong>() is not [Format, var secret, var revision, var count and <= int.MaxValue])
        {
            throw ReportDamage(path);
        }

        (ulong[] ids, int[] seenAt, int[] doubtedAt) = (Take<ulong>(), Take<int>(), Take<int>());
        List<KnownColumn> columns = [];
        while (columns.Count < (int)count)
        {
            columns.Add(new(new string(Take<char>()), Take<uint>(), Take<CellChange>(), Take<int>().FirstOrDefault()));
        }

        byte[] expected = hash.GetCurrentHash();
        return Take<byte>().SequenceEqual(expected)
            ? new(secret, (int)revision, ids, seenAt, doubtedAt, [.. columns])
            : throw ReportDamage(path);
    }

    public static MalformedInputException ReportDamage(string path) => new(
        path, "this part of the site's record of rows is damaged. Restore the node's state from a backup, or delete the folder "
            + "\"rows\" in it to discard the record.");
}
