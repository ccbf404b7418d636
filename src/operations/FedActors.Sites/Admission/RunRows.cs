namespace FedActors.Sites.Admission;

/// <summary>A run's reading of the site's table, as the site's <see cref="RowRecord"/> knows it.</summary>
internal sealed class RunRows(RecognisedRows rows, RowChanges changes)
{
    private string? _lostRun;

    public RecognisedRows Rows => rows;

    public RowChanges Changes => changes;

    /// <summary>What the site tells the seed node about its record.</summary>
    public RowMemory Memory => new(IsLost: _lostRun is not null, rows.IsUnrecognised);

    /// <summary>Recognises a run's rows, and returns them with their lasting ids as fingerprints.</summary>
    /// <inheritdoc cref="RowRecord.Recognise"/>
    public static SiteRows Recognise(RowRecord record, SiteRows read, bool needsKey, out RecognisedRows known)
    {
        known = record.Recognise(read.Source, needsKey);
        return read.WithIds(known.Ids);
    }

    /// <summary>Records a run that the site has accepted, and tells the steward what is wrong with the record.</summary>
    /// <param name="lines">The rows that the run may learn from, as far as they are known yet.</param>
    /// <param name="sides">See <see cref="RecognisedRows.Learn"/>.</param>
    public void Enter(string run, long[] lines, Side[]? sides, ILogger log)
    {
        _lostRun = rows.Learn(run, lines, sides);
        foreach (string warning in ListWarnings())
        {
            log.Event(LogLevel.Warning, "data", warning, ("run", run));
        }
    }

    private IEnumerable<string> ListWarnings()
    {
        if (_lostRun is not null)
        {
            yield return $"this site has answered run {SafeText.Line(_lostRun)}, but the node's state has no record of it: the "
                + "state was lost, or restored from an older backup. The node takes part, but from now on holds back some rows "
                + "to keep its answers apart from the forgotten ones, and counts no row as unseen by their models. A backup "
                + "cannot end that, because it lacks this run. A project with close-questions = record gets exact answers";
        }

        if (rows.IsUnrecognised)
        {
            yield return "the node cannot tell which of the table's rows it has seen before. It takes part, but counts no row as "
                + "unseen by earlier models, and can keep its answers apart from earlier ones only by their numbers of rows. If a "
                + "column identifies each row, give it the role row-key in the site's data.table";
        }

        if (rows.IsKeyUnstable)
        {
            yield return "the row key has no effect, because the same rows now have other keys. The node has matched the rows by "
                + "their other columns. Give the role row-key only to a column that every export keeps";
        }
    }
}
