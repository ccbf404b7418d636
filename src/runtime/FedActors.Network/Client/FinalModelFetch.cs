using System.Net;

namespace FedActors.Network.Client;

/// <summary>Downloads a run's final model as a complete file. The seed node assembles it, so a download cannot resume.</summary>
internal static class FinalModelFetch
{
    private static readonly TimeSpan IdleTimeout = new TransferOptions().IdleTimeout;

    /// <exception cref="ProblemException">The seed node refused the request.</exception>
    public static async Task<HttpResponseMessage> AskAsync(PeerTransport transport, Uri address, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address) { Version = HttpVersion.Version11 };
        using var clock = new TransferClock(transport.ForLink(IdleTimeout), cancellation);
        HttpResponseMessage response = await transport.Bulk.SendAsync(request, clock.Token);
        if (response.StatusCode == HttpStatusCode.OK)
        {
            return response;
        }

        using (response)
        {
            throw await ProblemException.ReadAsync(response, clock.Token);
        }
    }

    /// <summary>Writes the body to a file, which appears only when it is complete.</summary>
    public static async Task SaveAsync(HttpResponseMessage response, string path, CancellationToken cancellation)
    {
        using var file = new StagedFile(path, $"{path}.tmp", mode: null, LocalDisk.Instance);
        using var clock = new TransferClock(IdleTimeout, cancellation);
        await BlobTransfer.TakeAsync(response, new FileSink(file.Content), clock);
        file.Close();
        file.Rename();
    }

    private sealed class FileSink(Stream file) : IBlobSink
    {
        public long Position => file.Position;

        public void Begin(long length) => file.Position = 0;

        public void Add(ReadOnlySpan<byte> bytes) => file.Write(bytes);
    }
}
