namespace FedActors.Core.Rounds;

/// <summary>An operator's changes to a run's quorum and pacing. They do not affect the run's identity.</summary>
/// <param name="MembersMin">The new value of <see cref="RoundOptions.MembersMin"/>; null keeps the current value.</param>
/// <param name="UploadsMin">The new value of <see cref="RoundOptions.UploadsMin"/>; null keeps the current value.</param>
internal sealed record Steering(int? MembersMin = null, int? UploadsMin = null, PacingChange? Pacing = null)
{
    public static Steering None { get; } = new();

    /// <summary>A remark for the operator in the answer to a change. It is not stored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }

    /// <summary>The sites that the first round still waits for, after the wait for more has expired. No operator sets it.</summary>
    [JsonIgnore]
    public int? MembersExpected { get; init; }

    public T ApplyTo<T>(T run)
        where T : RoundOptions =>
        (Pacing is null ? run : (T)run.With(Pacing)) with
        {
            MembersMin = MembersMin ?? run.MembersMin,
            MembersExpected = run.MembersExpected is null ? null : MembersExpected ?? MembersMin ?? run.MembersExpected,
            UploadsMin = UploadsMin ?? run.UploadsMin,

            // No shift goes below a quorum that an operator has stated.
            ShiftMin = UploadsMin > run.ShiftMin ? UploadsMin : run.ShiftMin,
        };

    public override string ToString() => string.Join(" and ", new (string Name, object? Value)[]
    {
        ("members-min", MembersMin),
        ("uploads-min", UploadsMin),
        ("deadline", Pacing?.IsAuto == true ? "auto" : Text(Pacing?.Deadline)),
        ("deadline-min", Text(Pacing?.DeadlineMin)),
        ("deadline-max", Text(Pacing?.DeadlineMax)),
        ("adaptive-deadline.enabled", Pacing?.IsAdaptive?.ToString().ToLowerInvariant()),
        ("task-sizing.enabled", Pacing?.SizesTasks?.ToString().ToLowerInvariant()),
    }.Where(setting => setting.Value is not null).Select(setting => $"run.{setting.Name} = {setting.Value}"));

    private static string? Text(TimeSpan? span) => span is { TotalSeconds: var seconds } ? $"{seconds:0.###} s" : null;
}

/// <summary>New pacing settings. Null keeps a setting's value.</summary>
/// <param name="By">Who made the latest change.</param>
internal sealed record PacingChange(
    string? By = null, bool? IsAuto = null, TimeSpan? Deadline = null, TimeSpan? DeadlineMin = null, TimeSpan? DeadlineMax = null,
    bool? IsAdaptive = null, bool? SizesTasks = null)
{
    public PacingChange After(PacingChange? earlier) => new(
        By, IsAuto ?? earlier?.IsAuto, Deadline ?? earlier?.Deadline, DeadlineMin ?? earlier?.DeadlineMin,
        DeadlineMax ?? earlier?.DeadlineMax, IsAdaptive ?? earlier?.IsAdaptive, SizesTasks ?? earlier?.SizesTasks);
}
