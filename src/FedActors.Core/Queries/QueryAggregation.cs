namespace FedActors.Core.Queries;

/// <summary>
/// The aggregation logic for a computation (a run that consists of queries instead of training). Each journal record stores the
/// next query in its next-model field, and the computation's state in its server-vectors field. The last record stores the
/// result and no state.
/// </summary>
internal sealed class QueryAggregation(
    string runId, QueryOptions options, IQuerySource source, IModelStore queries, IModelStore states) : IAggregation
{
    private readonly QuerySum _sum = new(options.IsMasked);
    private Position? _present;
    private Position? _next;

    // The state that the round has reached. Closing is repeated after a store failure, but its follow-ups cannot be.
    private (byte[] State, bool IsCheckpointDue)? _reached;

    public ISumWork Sum => _sum;

    public int Dimension => _present?.Query?.AnswerLength ?? 0;

    public QueryTask? Query => TaskOf(_present!);

    public void Open(RoundRecord? last)
    {
        if (last is null)
        {
            _present = At(source.Start());
            _ = _present.Query ?? throw new MalformedInputException($"run {runId}", "the computation has no query for the "
                + "sites.");
            return;
        }

        if (last.ServerVectors is not { } state)
        {
            _present = new Position([], null, Find(queries, last.NextModel, last));
        }
        else
        {
            _present = Resume(last, state);
        }

        Keep(last);
    }

    public Sha256Digest StoreModel() => queries.Put(_present!.Blob);

    public void OpenSum(RoundEffect.OpenSum attempt)
    {
        _reached = null;
        _sum.Open(Dimension);
    }

    public Query? NextFollowUp(ReadOnlyMemory<long> sum) =>
        _present!.Query!.IsInSeries && source.Ask(Reach(sum).State) is { IsInSeries: true, IsScoring: false } query
            ? query : null;

    public CloseResult Close(RoundPlan plan, Func<IClosedSum> total)
    {
        Invariant.Require(total().Count == (plan.Attendance is null ? options.Cohort.Count : plan.Slots.Count));
        Sha256Digest summed = _sum.Digest();
        (byte[] state, bool isCheckpointDue) = plan.IsRegrouping ? (Regroup(plan.Attendance!), true) : Reach(default);
        Position next = At(state);
        _next = next with
        {
            Checkpoint = next.Query is null ? null
                : _present!.Checkpoint is { } stored && !isCheckpointDue ? stored
                : states.Put(QueryBlob.Pack(source.Checkpoint(next.State))),
        };
        return new CloseResult(queries.Put(_next.Blob), summed, UpdateNorm: 0, Evaluation: null, ServerVectors: _next.Checkpoint)
        {
            NextQuery = TaskOf(_next),
        };
    }

    public void Keep(RoundRecord committed)
    {
        queries.Keep(committed.NextModel);
        if (committed.ServerVectors is { } state)
        {
            states.Keep(state);
        }
    }

    public void Advance(RoundRecord committed) => (_present, _next) = (_next, null);

    /// <summary>Applies the round's sum once, and then a follow-up's sum unless it is empty.</summary>
    private (byte[] State, bool IsCheckpointDue) Reach(ReadOnlyMemory<long> sum)
    {
        (byte[], bool) After(byte[] state) => (state, _reached?.IsCheckpointDue == true || source.IsCheckpointDue(state));

        _reached ??= After(_present!.IsBehindQuery ? _present.State : source.Update(_present.State, _sum.Values));
        _reached = sum.IsEmpty ? _reached.Value : After(source.Update(_reached.Value.State, sum));
        return _reached.Value;
    }

    private byte[] Regroup(RoundAttendance attendance) => source.Regroup(
        _present!.State, [.. attendance.Cohort.Select(seat => new Attendee(options.NameOf(seat.Client), seat.Stride))]);

    private QueryTask? TaskOf(Position position) => position.Query is { } query ? options.TaskOf(query) : null;

    /// <summary>
    /// Restores the computation after the last committed round. The next round must use the committed query. If the checkpoint
    /// predates that query, the round's sum is discarded and the computation resumes from the checkpoint.
    /// </summary>
    private Position Resume(RoundRecord last, Sha256Digest checkpoint)
    {
        (byte[] state, bool mayLag) = source.Restore(QueryBlob.Unpack(Find(states, checkpoint, last)));
        Position position = At(state) with { Checkpoint = checkpoint };
        if (ModelFile.Digest(position.Blob) == last.NextModel)
        {
            return position;
        }

        ModelVector committed = mayLag ? Find(queries, last.NextModel, last) : throw new MalformedInputException(
            $"run {runId}", $"the query computed from the state after round {last.Round} differs from the committed query. "
                + "Continue with the FedActors release and the computation that started the run, or start another run.");
        return position with { Query = source.Describe(QueryBlob.Unpack(committed)), Blob = committed, IsBehindQuery = true };
    }

    private Position At(byte[] state) => source.Ask(state) switch
    {
        null => new Position(state, null, QueryBlob.Pack(source.Finish(state))),
        { AnswerLength: >= 1 and <= Queries.Query.AnswerLengthMax } query =>
            new Position(state, query, QueryBlob.Pack(query.Body)),
        var query => throw new MalformedInputException(
            $"run {runId}", $"a query asks for {query.AnswerLength} values; 1 to {Queries.Query.AnswerLengthMax} are allowed."),
    };

    private ModelVector Find(IModelStore store, Sha256Digest digest, RoundRecord last) => store.Find(digest)
        ?? throw new MalformedInputException(
            $"run {runId}", $"round {last.Round} is committed, but its blob {digest.Short} is not in the store. Restore the "
                + "store from a backup that contains the blob.");

    /// <param name="Query">The next query; null if the computation has finished.</param>
    /// <param name="Blob">The packed query, or the packed result.</param>
    private sealed record Position(byte[] State, Query? Query, ModelVector Blob)
    {
        /// <summary>The digest of the newest stored state, or null if there is none.</summary>
        public Sha256Digest? Checkpoint { get; init; }

        /// <summary>
        /// Whether the restored state is older than the committed query, because the state that produced that query was not
        /// stored.
        /// </summary>
        public bool IsBehindQuery { get; init; }
    }
}
