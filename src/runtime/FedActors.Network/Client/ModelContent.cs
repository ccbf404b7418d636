using System.Net;

namespace FedActors.Network.Client;

/// <summary>HTTP content that streams a stored model from its file.</summary>
internal sealed class ModelContent(TensorFile model) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => Task.Run(() => model.Write(stream.Write));

    protected override bool TryComputeLength(out long length)
    {
        length = model.Length;
        return true;
    }
}
