namespace FedActors.Seed.State;

/// <summary>Something that has happened, as the log says it.</summary>
/// <param name="IsBad">Whether it is a warning or an error.</param>
internal sealed record PageNews(DateTimeOffset At, string Text, bool IsBad);
