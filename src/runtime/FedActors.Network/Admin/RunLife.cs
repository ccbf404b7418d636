namespace FedActors.Network.Admin;

/// <summary>The part of a run's status that comes from its life-cycle record.</summary>
internal abstract record RunLife
{
    /// <summary>One of training, analysis or trees; for a sub-run, column-sums, scores, fold or fold-scores.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kind { get; init; }

    /// <inheritdoc cref="RunRecord.Owner"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }

    /// <inheritdoc cref="RunRecord.Project"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Project { get; init; }

    /// <inheritdoc cref="RunRecord.Parent"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Parent { get; init; }

    /// <summary>For a successor, the run whose model it must beat.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Predecessor { get; init; }

    /// <summary>Null unless the run is a successor whose verdict is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunVerdict? Verdict { get; init; }

    /// <summary>One of queued, waiting, running or paused, or the <see cref="Outcome"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LifecycleKind? Lifecycle { get; init; }

    /// <summary>One of finished, stopped, declined, failed or expired; null until the run has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonConverter(typeof(RecordConverters.Word<RunOutcome>))]
    public RunOutcome? Outcome { get; init; }

    /// <inheritdoc cref="RunRecord.Since"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Since { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunWait? WaitsFor { get; init; }

    /// <inheritdoc cref="RunRecord.WaitEnds"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? WaitEnds { get; init; }

    /// <summary>Why the run's model is a partial result: wait-expired or unmaskings-spent. Null if it is not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partial { get; init; }

    /// <inheritdoc cref="LifecycleState.Ended.RefittedAs"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RefittedAs { get; init; }

    /// <summary>The sites that were missing when the first wait expired; null if it has not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? BeganWithout { get; init; }

    /// <inheritdoc cref="RunRecord.Reopenings"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunReopening>? Reopenings { get; init; }

    /// <inheritdoc cref="RunRecord.IsDeleted"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDeleted { get; init; }

    /// <inheritdoc cref="Partial"/>
    public static string? NamePartialCause(RunRecord record, int committed) =>
        record.FindPartialCause(committed) is { } cause ? RunFilter.WordFor(cause) : null;

    public static T Add<T>(T view, RunRecord record, int committed)
        where T : RunLife => view with
        {
            Kind = RunFilter.WordFor(record.Kind),
            Owner = record.Owner,
            Project = record.Project,
            Parent = record.Parent,
            Predecessor = record.Link is { IsOfSuccessor: true } link ? link.Predecessor : null,
            Lifecycle = record.State.Classify(),
            Outcome = record.End?.Outcome,
            Since = Moment(record.Since),
            WaitsFor = record.State is LifecycleState.Waiting wait ? new RunWait(wait.For, wait.Parties) : null,
            WaitEnds = record is { State: LifecycleState.Waiting, WaitEnds: { } ends } ? Moment(ends) : null,
            Partial = NamePartialCause(record, committed),
            BeganWithout = record.ShortStart?.Missing,
            RefittedAs = record.End?.RefittedAs,
            Reopenings = record.Reopenings is [] ? null : [.. record.Reopenings.Select(
                each => new RunReopening(RunFilter.WordFor(each.Cause), RunFilter.WordFor(each.From), each.By, Moment(each.At)))],
            IsDeleted = record.IsDeleted,
        };

    public static DateTimeOffset Moment(Instant instant) =>
        DateTimeOffset.UnixEpoch.AddTicks(instant.Microseconds * TimeSpan.TicksPerMicrosecond);
}

/// <param name="Reason">One of sites, approval, newcomers, tables, operator or privacy-budget.</param>
internal sealed record RunWait(
    [property: JsonConverter(typeof(RecordConverters.Word<WaitReason>))] WaitReason Reason, IReadOnlyList<string> Parties);

internal sealed record RunReopening(string Cause, string From, string? By, DateTimeOffset At);
