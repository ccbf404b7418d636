namespace FedActors.Core.Rounds;

/// <summary>An operator's change to the number of sites that a run waits for. It does not affect the run's identity.</summary>
/// <param name="MembersMin">Replaces <see cref="RoundOptions.MembersMin"/>; null keeps it.</param>
/// <param name="UploadsMin">Replaces <see cref="RoundOptions.UploadsMin"/>; null keeps it.</param>
internal sealed record QuorumChange(int? MembersMin, int? UploadsMin)
{
    public static QuorumChange None { get; } = new(null, null);

    public T ApplyTo<T>(T run) where T : RoundOptions =>
        run with { MembersMin = MembersMin ?? run.MembersMin, UploadsMin = UploadsMin ?? run.UploadsMin };

    public override string ToString() => string.Join(" and ", new[]
    {
        MembersMin is { } members ? $"run.members-min = {members}" : null,
        UploadsMin is { } uploads ? $"run.uploads-min = {uploads}" : null,
    }.OfType<string>());
}
