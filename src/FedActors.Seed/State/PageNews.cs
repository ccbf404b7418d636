namespace FedActors.Seed.State;

/// <summary>A log line as the dashboard shows it.</summary>
/// <param name="IsBad">Whether the line is a warning or an error.</param>
internal sealed record PageNews(DateTimeOffset At, string Text, bool IsBad, bool IsError);
