using System.Diagnostics;
using System.Net;
using FedActors.Cli.Failures;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

public sealed class TrainerFeedTests
{
    [Fact]
    public async Task The_feed_of_the_working_folder_is_asked_and_its_refusal_is_shown()
    {
        using var directory = new WorkDirectory();
        string address = $"http://127.0.0.1:{FreePorts.Take()}/";
        using var feed = new HttpListener { Prefixes = { address } };
        feed.Start();
        _ = RefuseAsync(feed);
        File.WriteAllText(directory["nuget.config"], $"""
            <configuration><packageSources>
              <clear /><add key="own" value="{address}index.json" allowInsecureConnections="true" />
            </packageSources></configuration>
            """);
        ProcessStartInfo start =
            CliProcess.StartInfo(directory.Path, ["install-trainer", "--download", "usb", "--platform", "win-x64"]);
        start.Environment["NUGET_PACKAGES"] = directory["cache"];
        start.Environment["NO_PROXY"] = start.Environment["no_proxy"] = "127.0.0.1";
        start.Environment["NUGET_ENHANCED_MAX_NETWORK_TRY_COUNT"] = "1";

        using Process command = Process.Start(start)!;
        string errors = await command.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await command.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.All([address, "401 (Unauthorized)"], part => Assert.Contains(part, errors, StringComparison.Ordinal));
        Assert.Equal(ExitCode.BadInput, command.ExitCode);
    }

    private static async Task RefuseAsync(HttpListener feed)
    {
        while (feed.IsListening)
        {
            using HttpListenerResponse response = (await feed.GetContextAsync()).Response;
            response.StatusCode = 401;
        }
    }
}
