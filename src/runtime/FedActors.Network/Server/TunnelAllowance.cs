using Microsoft.AspNetCore.Http.Features;

namespace FedActors.Network.Server;

/// <summary>
/// Limits what is read from a tunnel, WebSocket framing included, until its caller has authenticated inside it.
/// </summary>
internal sealed class TunnelAllowance(IHttpUpgradeFeature upgrade) : IHttpUpgradeFeature
{
    /// <summary>Enough for a handshake and a request to join.</summary>
    public const int BytesMax = 64 << 10;

    private readonly TaskCompletionSource _lifted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsUpgradableRequest => upgrade.IsUpgradableRequest;

    public bool IsLifted => _lifted.Task.IsCompleted;

    public void Lift() => _lifted.TrySetResult();

    public async Task<Stream> UpgradeAsync() => new Metered(await upgrade.UpgradeAsync(), _lifted.Task);

    private sealed class Metered(Stream inner, Task lifted) : ForwardingStream(inner)
    {
        private int _left = BytesMax;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            lifted.IsCompleted ? base.ReadAsync(buffer, cancellationToken) : ReadLimitedAsync(buffer, cancellationToken);

        private async ValueTask<int> ReadLimitedAsync(Memory<byte> buffer, CancellationToken cancellation)
        {
            if (_left == 0)
            {
                // Wait instead of closing, because an honest upload can arrive while its certificate is being checked.
                await lifted.WaitAsync(cancellation);
                return await base.ReadAsync(buffer, cancellation);
            }

            int read = await base.ReadAsync(buffer[..Math.Min(buffer.Length, _left)], cancellation);
            _left -= read;
            return read;
        }
    }
}
