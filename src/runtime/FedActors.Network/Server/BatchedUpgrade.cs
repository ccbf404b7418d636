using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FedActors.Network.Server;

/// <summary>Inserts a <see cref="FrameBatch"/> between the connection and the WebSocket of an upgraded request.</summary>
internal sealed class BatchedUpgrade(IHttpUpgradeFeature inner) : IHttpUpgradeFeature
{
    public bool IsUpgradableRequest => inner.IsUpgradableRequest;

    public FrameBatch? Frames { get; private set; }

    /// <summary>Middleware that installs the feature. It must run before the WebSocket middleware.</summary>
    public static Task Offer(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true } upgrade)
        {
            context.Features.Set<IHttpUpgradeFeature>(new BatchedUpgrade(upgrade));
        }

        return next(context);
    }

    /// <summary>
    /// Returns the connection of an upgraded request, or null if the request did not use an upgrade, as with HTTP/2.
    /// </summary>
    public static FrameBatch? Of(HttpContext context) => (context.Features.Get<IHttpUpgradeFeature>() as BatchedUpgrade)?.Frames;

    public async Task<Stream> UpgradeAsync() => Frames = new FrameBatch(await inner.UpgradeAsync());
}
