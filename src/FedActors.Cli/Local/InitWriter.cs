namespace FedActors.Cli.Local;

/// <summary>Writes the certificate authority, the kits and the run file of a new local federation.</summary>
internal sealed class InitWriter(LocalFederation federation, InitPlan plan, int port, TimeSpan lifetime)
{
    private const string FirstModel = "first.safetensors";

    /// <summary>
    /// Writes into the federation's directory, which must be new or empty. On failure, everything written is removed.
    /// </summary>
    public void Write(CancellationToken stop)
    {
        bool existed = Directory.Exists(federation.Root);
        try
        {
            WriteAll(stop);
            federation.Validate();
        }
        catch
        {
            Remove(existed);
            throw;
        }
    }

    private void WriteAll(CancellationToken stop)
    {
        string name = SiteNames.IsName(federation.Name) ? federation.Name : "local";
        CertificateAuthority authority = CertificateAuthority.Init(
            federation.Authority, name, CertificateAuthority.DefaultRootLifetime, ProvisionCommand.Passphrase());
        DurableFile.Write(federation.RunFile, plan.RunText(federation.Root));
        string address = LocalFederation.AddressOf(port);
        void Issue(IssueOrder order, KitSettings settings) =>
            KitDirectory.Create(federation.KitOf(order.Name), authority.Issue(order with { Lifetime = lifetime }), settings);

        Issue(
            new IssueOrder { Role = PeerRole.Seed, Name = LocalFederation.SeedName, Hosts = ["127.0.0.1", "localhost"] },
            new KitSettings { RunFile = plan.HasRun ? federation.RunFile : null, Listen = $"127.0.0.1:{port}", Advertise = address });
        File.AppendAllText(federation.SeedFile,
            $"seed-node.sites = [{string.Join(", ", plan.Sites.Select(site => HoconText.Quoted(site.Name)))}]\n");
        Issue(new IssueOrder { Role = PeerRole.Operator, Name = LocalFederation.OperatorName },
            new KitSettings { Seeds = [address] });
        foreach ((int number, InitSite site) in plan.Sites.Index())
        {
            stop.ThrowIfCancellationRequested();
            Issue(new IssueOrder { Role = PeerRole.Node, Name = site.Name, Number = number }, new KitSettings
            {
                Seeds = [address],
                RunFile = plan.NodesIncludeRun ? federation.RunFile : null,
                Partition = plan.UsesTables ? null : (number + 1, plan.Sites.Count),
            });
            File.AppendAllText(federation.NodeFileOf(site.Name), plan.NodeText(site, federation.KitOf(site.Name)));
        }

        if (plan.Run.Model is { IsOfScript: true, From: null } && plan.HasRun)
        {
            WriteFirstModel();
        }
    }

    private void WriteFirstModel()
    {
        string file = Path.Combine(federation.KitOf(LocalFederation.SeedName), FirstModel);
        ModelFirstCommand.Write(federation.NodeFileOf(plan.Sites[0].Name), [], file);
        File.AppendAllText(
            federation.SeedFile, "\n# A seed node does not run the script, so it loads the initial model from a "
                + $"file.\nmodel.from = {FirstModel}\n");
    }

    private void Remove(bool keepsRoot)
    {
        foreach (string directory in ((string[])[federation.Authority, federation.Kits]).Where(Directory.Exists))
        {
            Directory.Delete(directory, recursive: true);
        }

        if (Directory.Exists(federation.Root))
        {
            File.Delete(federation.RunFile);
            if (!keepsRoot)
            {
                Directory.Delete(federation.Root);
            }
        }
    }
}
