using System.Net;
using System.Net.Sockets;
using System.Text;

namespace FedActors.Cli.Tests;

/// <summary>Tests a run that needs to download images. The mirror is a server that the test starts.</summary>
public sealed class DownloadedImagesTests : IDisposable
{
    private readonly WorkDirectory _directory = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public DownloadedImagesTests()
    {
        _listener.Start();
        new Thread(Refuse) { IsBackground = true }.Start();
    }

    public void Dispose()
    {
        _listener.Stop();
        _directory.Dispose();
    }

    [Fact]
    public void A_run_says_what_it_fetches_and_what_to_do_where_it_cannot()
    {
        int port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        File.WriteAllText(_directory["run.conf"], $"data {{ source = idx, idx.mirror = \"http://127.0.0.1:{port}/\" }}");

        CliOutcome outcome = CliProcess.Run(_directory.Path, "run", "run.conf");

        Assert.Equal(3, outcome.Code);
        Assert.Contains("downloading them once to data/fashion-mnist", outcome.Errors);
        Assert.Contains("use --data DIR", outcome.Errors);
    }

    /// <summary>Responds that the file does not exist, which ends the download immediately.</summary>
    private void Refuse()
    {
        try
        {
            while (true)
            {
                using TcpClient connection = _listener.AcceptTcpClient();
                using NetworkStream stream = connection.GetStream();
                stream.ReadAtLeast(new byte[4096], 1);
                stream.Write(Encoding.ASCII.GetBytes("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"));
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The test is over.
        }
    }
}
