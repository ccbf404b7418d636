namespace FedActors.Core.Rounds;

/// <summary>An operator's change of how many sites a run waits for. It is no part of the run's identity.</summary>
/// <param name="MembersMin">Replaces <see cref="RunOptions.MembersMin"/>; null keeps it.</param>
/// <param name="UploadsMin">Replaces <see cref="RunOptions.UploadsMin"/>; null keeps it.</param>
internal sealed record QuorumChange(int? MembersMin, int? UploadsMin)
{
    public static QuorumChange None { get; } = new(null, null);

    public RunOptions ApplyTo(RunOptions run) =>
        run with { MembersMin = MembersMin ?? run.MembersMin, UploadsMin = UploadsMin ?? run.UploadsMin };

    /// <summary>The fewest sites whose updates can be masked together; 1 if the run has no masks.</summary>
    public static int MaskedMin(RunOptions run)
    {
        int sites = 1;
        while (sites < run.MaskedMax && run.Sum.ValidateCohort(sites, run.ClipNorm) is not null)
        {
            sites++;
        }

        return sites;
    }

    /// <summary>Why the run cannot take this change, as a clause; null if it can.</summary>
    public string? Validate(RunOptions run) => UploadsMin switch
    {
        _ when MembersMin < 1 || UploadsMin < 1 => "a run needs at least 1 site",
        not { } => null,
        { } same when same == run.UploadsMin => null,
        _ when run.Encryption is not null || run.Privacy is not null =>
            $"run.uploads-min = {run.UploadsMin} is part of what {(run.Encryption is null ? "privacy.mechanism" : "aggregation.encryption")} "
            + "promises the sites, and cannot change during the run",
        { } many when many > run.QuorumMax => $"a round has at most {run.QuorumMax} updates, so that run.uploads-min cannot be {many}",
        { } few when run.Rule is { } rule && few < rule.UpdatesMin =>
            $"aggregation.rule = {rule.Name} needs {rule.UpdatesMin} updates in every round",
        _ => null,
    };

    public override string ToString() => string.Join(" and ", new[]
    {
        MembersMin is { } members ? $"run.members-min = {members}" : null,
        UploadsMin is { } uploads ? $"run.uploads-min = {uploads}" : null,
    }.OfType<string>());
}
