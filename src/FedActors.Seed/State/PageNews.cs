namespace FedActors.Seed.State;

/// <summary>A log line as the dashboard shows it.</summary>
/// <param name="IsBad">Whether the line is a warning or an error.</param>
/// <param name="Count">How often the line was logged; <paramref name="At"/> is the last time.</param>
internal sealed record PageNews(DateTimeOffset At, string Text, bool IsBad, bool IsError, int Count = 1)
{
    /// <summary>Whether the line may say that a machine is busy, which only operators learn.</summary>
    [JsonIgnore]
    public bool IsForOperators { get; init; }
}
