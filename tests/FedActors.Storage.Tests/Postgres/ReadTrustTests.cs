using FedActors.Storage.Postgres;

namespace FedActors.Storage.Tests.Postgres;

public sealed class ReadTrustTests
{
    private static readonly TimeSpan Term = TimeSpan.FromSeconds(3);

    private readonly StepClock _clock = new();
    private readonly ReadTrust _trust;

    public ReadTrustTests() => _trust = new ReadTrust(_clock);

    [Fact]
    public void Reads_are_trusted_only_while_the_lease_lasts()
    {
        Assert.False(_trust.CoversRead);
        Claim();
        Assert.True(_trust.CoversRead);
        _clock.Now += Term;
        Assert.False(_trust.CoversRead);
    }

    [Fact]
    public void A_read_is_not_trusted_while_a_write_awaits_its_outcome()
    {
        Claim();
        using (_trust.BeginWrite())
        {
            Assert.False(_trust.CoversRead);
        }

        Assert.True(_trust.CoversRead);
    }

    [Fact]
    public void Only_a_claim_that_began_after_a_failure_restores_the_trust()
    {
        Claim();
        using (ReadTrust.Write earlier = _trust.BeginWrite())
        {
            _trust.Revoke();
            earlier.RecordLease(Term);
        }

        Assert.False(_trust.CoversRead);
        Claim();
        Assert.True(_trust.CoversRead);
    }

    private void Claim()
    {
        using ReadTrust.Write claim = _trust.BeginWrite();
        claim.RecordLease(Term);
    }

    private sealed class StepClock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
