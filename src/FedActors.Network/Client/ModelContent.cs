using System.Net;

namespace FedActors.Network.Client;

/// <summary>A model in its stored form as a request's body, read from its file while it is sent.</summary>
internal sealed class ModelContent(TensorFile model) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => Task.Run(() => model.Write(stream.Write));

    protected override bool TryComputeLength(out long length)
    {
        length = model.Length;
        return true;
    }
}
