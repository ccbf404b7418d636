namespace FedActors.Node;

/// <summary>
/// Hosts the nodes of <c>fedactors up</c> in one process, so that their code is loaded and compiled once, and their work shares
/// one thread pool. Each node keeps its own kit, connections, actor system, log and exit code.
/// </summary>
internal static class LocalSites
{
    public static async Task<HostExit> RunAsync(string[] kits)
    {
        using var process = new StopRequest(NodeSetup.StopMax);
        process.AskWhenInputEnds();
        _ = StartMemory.GiveBackAsync(TimeProvider.System);
        return (await Task.WhenAll(kits.Select((kit, site) => HostAsync(kit, site, process)))).Max();
    }

    private static async Task<HostExit> HostAsync(string kit, int site, StopRequest process)
    {
        using var output = new SiteWriter(site);
        using var stop = new StopRequest();
        Task<HostExit> node = BackgroundWork.OnOwnThread(() => RunNodeAsync(kit, output, stop)).Unwrap();
        if (await Task.WhenAny(node, stop.Requested, process.Requested) == process.Requested)
        {
            stop.Ask((await process.Requested).Reason, HostExit.Done);
        }

        // A node that hangs while it stops cannot be ended without the others, so it is reported as failed.
        await Task.WhenAny(node, Task.Delay(NodeSetup.StopMax));
        HostExit exit = node.IsCompleted ? await node : HostExit.Failed;
        Console.Out.WriteLine($"{new SiteLine(site, $"{(int)exit}", IsExit: true)}");
        return exit;
    }

    private static async Task<HostExit> RunNodeAsync(string kit, TextWriter output, StopRequest stop)
    {
        try
        {
            NodeOptions options = NodeProgram.Read(Path.Combine(kit, NodeProgram.ConfigurationName), ["node.log.format=json"]);
            using var log = new HostLog(options.Log, output, TimeProvider.System);
            return await NodeProgram.RunAsync(new NodeSetup(options, log, stop));
        }
        catch (Exception error)
        {
            return HostFailure.Report(error, output);
        }
    }

    /// <summary>Writes whole lines to standard output, each marked as this site's.</summary>
    private sealed class SiteWriter(int site) : TextWriter(CultureInfo.InvariantCulture)
    {
        public override Encoding Encoding => Console.Out.Encoding;

        public override void Write(char value) => throw new NotSupportedException("A site's output consists of whole lines.");

        public override void WriteLine(string? value)
        {
            foreach (ReadOnlySpan<char> line in value.AsSpan().EnumerateLines())
            {
                Console.Out.WriteLine($"{new SiteLine(site, line.ToString())}");
            }
        }
    }
}
