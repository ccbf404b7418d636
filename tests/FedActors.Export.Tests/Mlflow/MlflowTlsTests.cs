using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Contracts;
using FedActors.Export.Mlflow;

namespace FedActors.Export.Tests.Mlflow;

/// <summary>Tests a tracking server whose certificate is not signed by a public certificate authority.</summary>
public sealed class MlflowTlsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public MlflowTlsTests() => _listener.Start();

    public void Dispose()
    {
        _listener.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Both_sides_know_each_other_by_the_files_that_the_environment_names()
    {
        string theirs = Pem("mlflow");
        Task<string?> caller = Task.Run(() => ServeOnce(theirs));
        using var server = new MlflowServer(Settings(Assert.Fail, (MlflowTls.ServerVariable, theirs), (MlflowTls.ClientVariable, Pem("olga")))!);
        Assert.Equal("5", server.Experiment());
        Assert.Equal("CN=olga", await caller);
    }

    [Fact]
    public async Task A_server_of_another_authority_is_told_nothing_and_the_message_names_the_variable()
    {
        Task<string?> caller = Task.Run(() => ServeOnce(Pem("mlflow")));
        using var server = new MlflowServer(Settings(Assert.Fail, (MlflowTls.ServerVariable, Pem("other")))!);
        Assert.Contains(MlflowTls.ServerVariable, Assert.Throws<IOException>(server.Experiment).Message, StringComparison.Ordinal);
        Assert.Null(await caller);
    }

    [Theory]
    [InlineData(MlflowTls.ServerVariable)]
    [InlineData(MlflowTls.ClientVariable)]
    public void A_file_without_a_certificate_is_named_at_the_start(string variable)
    {
        string file = Path.Combine(_directory.Path, "notes.txt");
        File.WriteAllText(file, "ask Olga");
        var said = new List<string>();
        Assert.Null(Settings(said.Add, (variable, file)));
        Assert.Contains($"{variable} is {file}; expected a PEM file", Assert.Single(said), StringComparison.Ordinal);
    }

    private MlflowSettings? Settings(Action<string> say, params (string Name, string Value)[] more) =>
        MlflowSettings.Of(name => name == "MLFLOW_TRACKING_URI" ? $"https://{_listener.LocalEndpoint}" : more.FirstOrDefault(variable => variable.Name == name).Value, say);

    /// <summary>Writes a certificate for the local host, with its key.</summary>
    private string Pem(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var hosts = new SubjectAlternativeNameBuilder();
        hosts.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(hosts.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        string file = Path.Combine(_directory.Path, $"{name}.pem");
        File.WriteAllLines(file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return file;
    }

    /// <returns>The client that sent a request, or null if no request arrived.</returns>
    private async Task<string?> ServeOnce(string pem)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPemFile(pem);
        using TcpClient connection = await _listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(connection.GetStream(), leaveInnerStreamOpen: false, (_, shown, _, _) => shown is null or { Subject: "CN=olga" });
        try
        {
            await tls.AuthenticateAsServerAsync(certificate, clientCertificateRequired: true, checkCertificateRevocation: false);
            if (await tls.ReadAsync(new byte[4096]) == 0)
            {
                return null;
            }

            await tls.WriteAsync("HTTP/1.0 200 OK\r\n\r\n{\"experiment\":{\"experiment_id\":\"5\"}}"u8.ToArray());
            return tls.RemoteCertificate?.Subject ?? "somebody";
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
            return null;
        }
    }
}
