namespace FedActors.Core.Rounds;

/// <summary>
/// An operator's change to the number of sites that a run waits for. The change does not affect the run's identity.
/// </summary>
/// <param name="MembersMin">The new value of <see cref="RoundOptions.MembersMin"/>; null keeps the current value.</param>
/// <param name="UploadsMin">The new value of <see cref="RoundOptions.UploadsMin"/>; null keeps the current value.</param>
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
