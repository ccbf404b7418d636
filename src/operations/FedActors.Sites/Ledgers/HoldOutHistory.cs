namespace FedActors.Sites.Ledgers;

/// <summary>
/// Settles a run's <see cref="HoldOut"/> against the earlier runs on a data set. A run discloses figures for each side, so two
/// tables that differ by enough rows can still have sides that differ by one. Rows have the ids of the <see cref="RowRecord"/>.
/// Thread-safe.
/// </summary>
internal sealed class HoldOutHistory(string state, RowHistory history)
{
    public const string Folder = "hold-out";

    private readonly Lock _gate = new();
    private readonly string _directory = Path.Combine(state, Folder);

    /// <summary>Returns the rows that have a side.</summary>
    public static HashSet<ulong> ListRows(string state) => [.. ListFiles(state).SelectMany(Read)];

    /// <summary>Gives some rows their sides under other ids too.</summary>
    public static void Rename(string state, Dictionary<ulong, ulong> ids)
    {
        foreach (string path in ListFiles(state))
        {
            Extend(path, [.. Read(path).Where(ids.ContainsKey).Select(id => ids[id])]);
        }
    }

    /// <summary>Gives each row the side that it had before, even if it has moved in its file, and records the new rows.</summary>
    /// <exception cref="MalformedInputException">The record is damaged.</exception>
    public Side[] Recall(ulong[] rows, Side[] drawn, double share)
    {
        using Lock.Scope turn = _gate.EnterScope();
        DurableFile.CreateDirectory(_directory);
        Side[] sides = Peek(rows, drawn, share);
        Extend(LocateTraining(share), Select(rows, sides, Side.Training));
        Extend(LocateTest(share), Select(rows, sides, Side.Test));
        return sides;
    }

    /// <summary>Like <see cref="Recall"/>, but records nothing.</summary>
    public Side[] Peek(ulong[] rows, Side[] drawn, double share)
    {
        (ulong[] training, ulong[] test) = _gate.Read(() => (Read(LocateTraining(share)), Read(LocateTest(share))));
        Side Find(ulong row, Side fresh)
        {
            if (Array.BinarySearch(training, row) >= 0)
            {
                return Side.Training;
            }

            return Array.BinarySearch(test, row) >= 0 ? Side.Test : fresh;
        }

        return [.. rows.Zip(drawn, Find)];
    }

    /// <summary>Withholds rows until neither side is within a few people of an earlier one, and records both sides.</summary>
    public Side[] Guard(ulong[] rows, Side[] sides, RowChanges? changes = null)
    {
        using Lock.Scope turn = _gate.EnterScope();
        return Withhold(rows, Withhold(rows, sides, Side.Test, "tested", changes), Side.Training, "trained", changes);
    }

    private Side[] Withhold(ulong[] rows, Side[] sides, Side side, string folder, RowChanges? changes)
    {
        RowHistory earlier = history.OpenAnother(Path.Combine(_directory, folder));
        ulong[] wanted = Select(rows, sides, side);
        ulong[] usable = earlier.Usable(wanted, filter: null, changes: changes) ?? earlier.Reduce(wanted, changes);
        earlier.Add(usable, filter: null, changes: changes);
        if (usable.Length == wanted.Length)
        {
            return sides;
        }

        HashSet<ulong> withheld = [.. wanted.Except(usable)];
        return [.. rows.Zip(sides, (row, own) => withheld.Contains(row) ? Side.Withheld : own)];
    }

    private string LocateTraining(double share) => Path.Combine(_directory, $"{share}.training");

    private string LocateTest(double share) => Path.Combine(_directory, $"{share}.test");

    private static string[] ListFiles(string state) => Path.Combine(state, Folder) is var folder && Directory.Exists(folder)
        ? [.. Directory.GetFiles(folder, "*.training"), .. Directory.GetFiles(folder, "*.test")]
        : [];

    private static ulong[] Select(ulong[] rows, Side[] sides, Side side) => [.. rows.Where((_, row) => sides[row] == side)];

    private static ulong[] Read(string path)
    {
        byte[] bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        if (bytes.Length % sizeof(ulong) != 0)
        {
            throw new MalformedInputException(path, "this file, which records the site's training or test rows, is damaged. "
                + "Restore it from a backup, or delete it to discard the record.");
        }

        return MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan()).ToArray();
    }

    private static void Extend(string path, ulong[] rows)
    {
        ulong[] known = Read(path);
        ulong[] all = [.. known, .. rows.Where(row => Array.BinarySearch(known, row) < 0)];
        if (all.Length == known.Length)
        {
            return;
        }

        Array.Sort(all);
        DurableFile.Replace(path, file => file.Write(MemoryMarshal.AsBytes(all.AsSpan())));
    }
}
