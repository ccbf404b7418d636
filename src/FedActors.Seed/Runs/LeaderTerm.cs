namespace FedActors.Seed.Runs;

/// <summary>One epoch of this seed node's leadership and its active runs. Thread-safe.</summary>
internal sealed class LeaderTerm(SeedServices seed, Epoch epoch)
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _over = new();
    private readonly List<OpenRun> _runs = [];
    private readonly ChangeSignal _changed = new();

    public SeedServices Seed => seed;

    public Epoch Epoch => epoch;

    /// <summary>Cancelled when this seed node loses leadership.</summary>
    public CancellationToken Over => _over.Token;

    /// <summary>The runs that are offered to sites.</summary>
    public IReadOnlyList<OpenRun> Runs => _gate.Read<OpenRun[]>(() => [.. _runs]);

    /// <summary>
    /// Completes when a run finishes or an operator sends a command. Read this property before reading the state that may
    /// change.
    /// </summary>
    public Task Changed => _changed.Next;

    /// <summary>Runs a short action whose effect is visible to nodes or operators, unless the leadership term is over.</summary>
    /// <exception cref="OperationCanceledException">The term is over.</exception>
    public void WhileLeading(Action change)
    {
        lock (_gate)
        {
            Over.ThrowIfCancellationRequested();
            change();
        }
    }

    public void Add(OpenRun run) => WhileLeading(() => _runs.Add(run));

    public void Remove(OpenRun run)
    {
        _gate.Read(() => _runs.Remove(run));
        NotifyChanged();
    }

    public void NotifyChanged() => _changed.Raise();

    /// <summary>Writes the record of an active run.</summary>
    public void Save(RunRecord record) => RequireLease(seed.Store.Records.Save(record, seed.Self, epoch));

    /// <summary>Archives ended runs. Their sub-runs end with them.</summary>
    public void Archive(params IEnumerable<RunRecord> runs) => RequireLease(seed.Store.Archive(
        [.. runs.SelectMany(run => seed.Store.Records.ChildrenOf(run.Name).Select(child => child with
        {
            State = run.State,
            Since = run.Since,

            // Column totals are never deleted: later statistics are compared with them before they are disclosed.
            IsDeleted = run.IsDeleted && child.Kind != RunKind.ColumnSums,
        }).Append(run))],
        seed.Self, epoch, seed.Options.ModelsKept));

    /// <summary>Gives up the lease and waits until the term is over.</summary>
    /// <exception cref="OperationCanceledException">Always, once the term is over.</exception>
    public Task ResignAsync(string reason)
    {
        seed.Resign(epoch, reason);
        return Task.Delay(Timeout.InfiniteTimeSpan, Over);
    }

    /// <summary>
    /// Ends the leadership term. Afterwards, no run makes decisions or sends messages. The runs' steps finish on other threads.
    /// </summary>
    public void End(string reason)
    {
        lock (_gate)
        {
            _ = _over.CancelAsync();
            _runs.ForEach(run => run.StepDown(reason));
        }
    }

    private void RequireLease(bool isHeld)
    {
        if (isHeld)
        {
            return;
        }

        // The term ends at once, so that nobody takes the refusal for a failure of one run.
        string reason = $"epoch {epoch} has been superseded by a newer leader";
        End(reason);
        seed.Resign(epoch, reason);
        Over.ThrowIfCancellationRequested();
    }
}
