using System.Net;

namespace FedActors.Network.Client;

/// <summary>A model in its stored form as a request's body, read from its file while it is sent.</summary>
internal sealed class ModelContent(SafetensorsFile model) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => Task.Run(() => model.WriteTo(stream.Write));

    protected override bool TryComputeLength(out long length)
    {
        length = SafetensorsWriter.LayoutOf(model.Shape, metadata: null).Head.Length + ((long)model.Length * sizeof(float));
        return true;
    }
}
