using FedActors.Network.Client;
using FedActors.Network.Wire;
using FedActors.Runs.Messages;
using FedActors.Runs.Remote;

namespace FedActors.Cli.Tests;

public sealed class ClusterPollerTests
{
    private readonly ClusterPoller _poller = new(new MessageSink((_, _) => { })) { Patience = TimeSpan.FromSeconds(1) };
    private int _requests;

    [Fact]
    public void A_refusal_that_never_passes_is_retried_only_until_the_limit()
    {
        Assert.Throws<ProblemException>(() => Retry(new Problem(503, Reasons.StoreUnavailable, "away", Retryable: true)));
        Assert.InRange(_requests, 1, 6);
    }

    [Fact]
    public void A_seed_node_that_asks_for_a_longer_wait_than_the_limit_is_not_asked_again()
    {
        var limited = new Problem(429, Reasons.RateLimited, "slow", Retryable: true, RetryAfterMilliseconds: 3_600_000);

        Assert.Throws<ProblemException>(() => Retry(limited));
        Assert.Equal(1, _requests);
    }

    private void Retry(Problem problem) => _poller.Retry<int>(
        () =>
        {
            _requests++;
            throw new ProblemException(problem);
        },
        isFinal: _ => false, TestContext.Current.CancellationToken);
}
