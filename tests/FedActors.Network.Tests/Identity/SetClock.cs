namespace FedActors.Network.Tests.Identity;

/// <summary>A clock that advances only when the test sets it.</summary>
internal sealed class SetClock : TimeProvider
{
    public DateTimeOffset Now { get; set; } = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => Now.UtcTicks;

    /// <summary>Advances the clock far enough that the files are checked again.</summary>
    public void NextLook() => Now += TimeSpan.FromSeconds(1);
}
