using System.Security.Cryptography.X509Certificates;
using FedActors.Network.Client;
using Shared;

namespace FedActors.Network.Tests.Dialling;

internal static class Ingresses
{
    /// <summary>Starts an ingress whose default authority this process trusts, or skips the test.</summary>
    public static IngressProcess Start(string program, int port, X509Certificate2? certificate =
        null, Func<string, string>? change = null)
    {
        Assert.SkipWhen(IngressProcess.Find(program) is null, $"{program} is not installed.");
        WebRoots.Substitute ??= new(() => [IngressProcess.Authority]);
        return new IngressProcess(program, port, certificate, change);
    }
}
