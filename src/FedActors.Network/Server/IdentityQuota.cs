using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// What one identity may use, over all its connections. ASP.NET Core's rate limiter does not do here: it fills its buckets ten
/// times a second, so that a small burst would allow less than the rate that is set, cannot owe for a body that has come, and
/// looks at each open session ten times a second. Safe for many threads.
/// </summary>
internal sealed class IdentityQuota(ServerLimits limits, TimeProvider time)
{
    private readonly Places _ofQueue = new(limits, runs: 1), _ofConcurrentRuns = new(limits, limits.RunsMax);

    public TokenBucket Requests { get; } =
        new(limits.RequestsPerSecond, limits.RequestsBurst ?? (2 * limits.RequestsPerSecond), time);

    public TokenBucket UploadBytes { get; } = new(limits.UploadBytesPerSecond, limits.UploadBytesBurst, time);

    /// <summary>
    /// Requests that name a concurrent run have places of their own, as many for each possible run as the queue has.
    /// </summary>
    public Places PlacesFor(HttpRequest request) => LaneRouter.RunOf(request) is { Length: > 0 } ? _ofConcurrentRuns : _ofQueue;

    public static Problem Exceeded(string what, TimeSpan wait) => new(
        429, Reasons.RateLimited, $"{what}; wait {wait.TotalSeconds:0.###} s.", Retryable: true,
            RetryAfterMilliseconds: (int)Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, int.MaxValue));
}

/// <summary>What one identity may have under way at once.</summary>
internal sealed class Places(ServerLimits limits, int runs)
{
    /// <summary>Requests that are being answered, without those that a session holds.</summary>
    public Pool Requests { get; } = new(limits.RequestsPerIdentityMax, runs);

    /// <summary>
    /// Sessions, from the upgrade on: also those that have not been opened yet, and those of a seed that watches.
    /// </summary>
    public Pool Sessions { get; } = new(limits.SessionsPerIdentityMax, runs);

    public Pool Uploads { get; } = new(limits.UploadsPerIdentityMax, runs);

    internal sealed class Pool(int perRun, int runs)
    {
        private int _taken;

        public long Size { get; } = (long)perRun * runs;

        public bool TryTake()
        {
            if (Interlocked.Increment(ref _taken) <= Size)
            {
                return true;
            }

            Return();
            return false;
        }

        public void Return() => Interlocked.Decrement(ref _taken);
    }
}

/// <summary>Who makes a request.</summary>
internal sealed record Peer(PeerIdentity Identity, X509Certificate2 Certificate, IdentityQuota Quota)
{
    /// <summary>The node's number; only where the route asks for a node.</summary>
    public ClientId Client => Identity.Client!.Value;

    /// <summary>Who makes that request; only where its route asks for a certificate.</summary>
    public static Peer Of(HttpContext context) => context.Features.GetRequiredFeature<Peer>();
}
