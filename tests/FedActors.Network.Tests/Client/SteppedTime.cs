namespace FedActors.Network.Tests.Client;

/// <summary>The system clock, shifted to another date.</summary>
internal sealed class SteppedTime(DateTimeOffset start) : TimeProvider
{
    private readonly TimeSpan _offset = start - DateTimeOffset.UtcNow;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow + _offset;
}
