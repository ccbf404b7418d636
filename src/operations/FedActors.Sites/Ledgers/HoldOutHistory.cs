using System.Runtime.InteropServices;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Settles a run's <see cref="HoldOut"/> against the earlier runs on a data set. A run discloses figures for each side, so two
/// tables that differ by enough rows can still have sides that differ by one. Thread-safe.
/// </summary>
internal sealed class HoldOutHistory(string state, RowHistory history)
{
    private readonly Lock _gate = new();
    private readonly string _directory = Path.Combine(state, "hold-out");

    /// <summary>Gives each row the side that it had before, even if it has moved in its file, and records the new rows.</summary>
    /// <param name="rows">The rows' fingerprints.</param>
    /// <exception cref="MalformedInputException">The record is damaged.</exception>
    public Side[] Recall(ulong[] rows, Side[] drawn, double share)
    {
        using Lock.Scope turn = _gate.EnterScope();
        string trainingFile = Path.Combine(_directory, $"{share}.training"), testFile = Path.Combine(_directory, $"{share}.test");
        (ulong[] training, ulong[] test) = (Read(trainingFile), Read(testFile));
        Side Find(ulong row, Side fresh)
        {
            if (Array.BinarySearch(training, row) >= 0)
            {
                return Side.Training;
            }

            return Array.BinarySearch(test, row) >= 0 ? Side.Test : fresh;
        }

        Side[] sides = [.. rows.Zip(drawn, Find)];
        Extend(trainingFile, training, Select(rows, sides, Side.Training));
        Extend(testFile, test, Select(rows, sides, Side.Test));
        return sides;
    }

    /// <summary>Withholds rows until neither side is within a few people of an earlier one, and records both sides.</summary>
    /// <inheritdoc cref="Recall"/>
    public Side[] Guard(ulong[] rows, Side[] sides)
    {
        using Lock.Scope turn = _gate.EnterScope();
        sides = Withhold(rows, sides, Side.Test, "tested");

        // The site's history has compared this table with other tables, but not with another split of the same one.
        return Withhold(rows, sides, Side.Training, RowHistory.Digest(rows));
    }

    private Side[] Withhold(ulong[] rows, Side[] sides, Side side, string folder)
    {
        RowHistory earlier = history.OpenAnother(Path.Combine(_directory, folder));
        ulong[] wanted = Select(rows, sides, side), usable = earlier.Usable(wanted, filter: null) ?? [];
        earlier.Add(usable, filter: null);
        if (usable.Length == wanted.Length)
        {
            return sides;
        }

        HashSet<ulong> withheld = [.. wanted.Except(usable)];
        return [.. rows.Zip(sides, (row, own) => withheld.Contains(row) ? Side.Withheld : own)];
    }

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

    private void Extend(string path, ulong[] known, ulong[] rows)
    {
        ulong[] all = [.. known, .. rows.Where(row => Array.BinarySearch(known, row) < 0)];
        if (all.Length == known.Length)
        {
            return;
        }

        Array.Sort(all);
        Directory.CreateDirectory(_directory);
        DurableFile.Replace(path, file => file.Write(MemoryMarshal.AsBytes(all.AsSpan())));
    }
}
