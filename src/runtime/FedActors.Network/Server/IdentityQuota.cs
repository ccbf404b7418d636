using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// One identity's quotas across all its connections. ASP.NET Core's rate limiter is unsuitable for three reasons. It refills
/// ten times a second, so a small burst size lowers the effective rate. It cannot charge for a body that has already been
/// received. It also polls every open session. Thread-safe.
/// </summary>
internal sealed class IdentityQuota(ServerLimits limits, TimeProvider time, Func<int>? offered = null)
{
    private readonly Places _ofQueue = new(limits, runs: 1), _ofConcurrentRuns = new(limits, limits.RunsMax, offered);

    public TokenBucket Requests { get; } =
        new(limits.RequestsPerSecond, limits.RequestsBurst ?? (2 * limits.RequestsPerSecond), time);

    public TokenBucket UploadBytes { get; } = new(limits.UploadBytesPerSecond, limits.UploadBytesBurst, time);

    /// <summary>
    /// Returns the concurrency limits for a request. Requests for concurrent runs share a separate pool, whose size is the run
    /// queue's limit multiplied by the maximum number of runs.
    /// </summary>
    public Places PlacesFor(HttpRequest request) => LaneRouter.RunOf(request) is { Length: > 0 } ? _ofConcurrentRuns : _ofQueue;

    public static Problem Exceeded(string what, TimeSpan wait) => new(
        429, Reasons.RateLimited, $"{what}; wait {wait.TotalSeconds:0.###} s.", Retryable: true,
            RetryAfterMilliseconds: (int)Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, int.MaxValue));
}

/// <summary>One identity's concurrency limits.</summary>
/// <param name="offered">Returns the number of runs that are offered to nodes. Waiting runs can exceed the limit on runs.</param>
internal sealed class Places(ServerLimits limits, int runs, Func<int>? offered = null)
{
    /// <summary>Requests in progress, excluding long-lived sessions.</summary>
    public Pool Requests { get; } = new(limits.RequestsPerIdentityMax, runs, offered);

    /// <summary>
    /// Open sessions, counted from the WebSocket upgrade. This includes sessions that have not completed the handshake, and
    /// standbys' monitoring connections.
    /// </summary>
    public Pool Sessions { get; } = new(limits.SessionsPerIdentityMax, runs, offered);

    public Pool Uploads { get; } = new(limits.UploadsPerIdentityMax, runs);

    internal sealed class Pool(int perRun, int runs, Func<int>? offered = null)
    {
        private int _taken;

        public long Size => (long)perRun * Math.Max(runs, offered?.Invoke() ?? 0);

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

/// <summary>The authenticated sender of a request.</summary>
internal sealed record Peer(PeerIdentity Identity, X509Certificate2 Certificate, IdentityQuota Quota)
{
    public PeerLink Link { get; init; } = new();

    /// <summary>The node's number. Valid only on routes that require the node role.</summary>
    public ClientId Client => Identity.Client!.Value;

    /// <summary>Returns the sender of a request. Valid only on routes that require a certificate.</summary>
    public static Peer Of(HttpContext context) => context.Features.GetRequiredFeature<Peer>();
}
