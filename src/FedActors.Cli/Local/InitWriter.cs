namespace FedActors.Cli.Local;

/// <summary>Writes the certificate authority, the kits and the run file of a new local federation.</summary>
internal sealed class InitWriter(LocalFederation federation, InitPlan plan, int port, TimeSpan lifetime)
{
    private readonly InitCode _code = new(federation);

    /// <summary>
    /// Writes into the federation's directory, which must be new or empty. On failure, everything written is removed.
    /// </summary>
    public static void AllOrNothing(LocalFederation federation, Action write)
    {
        bool existed = Directory.Exists(federation.Root);
        try
        {
            write();
        }
        catch
        {
            Remove(federation, existed);
            throw;
        }
    }

    public static CertificateAuthority CreateAuthority(LocalFederation federation) => CertificateAuthority.Init(
        federation.Authority, SiteNames.IsName(federation.Name) ? federation.Name : "local",
        CertificateAuthority.DefaultRootLifetime, ProvisionCommand.Passphrase());

    /// <param name="schema">The result of <see cref="InitSchema.Of"/>.</param>
    public void Write(Schema? schema, CancellationToken stop) => AllOrNothing(federation, () =>
    {
        WriteAll(stop);
        WriteNetwork();
        _code.RememberPython(FirstSite().Trainer);
        if (plan.SendsCode)
        {
            SendCode(schema);
        }
        else
        {
            WriteFirstModel(schema);
        }

        federation.Validate();
        InitProject.Write(
            federation, [.. plan.Sites.Where(site => site.File is not null || !plan.UsesSiteData).Select(site => site.Name)]);
    });

    private void WriteAll(CancellationToken stop)
    {
        CertificateAuthority authority = CreateAuthority(federation);
        ResultFiles.Write(federation.RunFile, plan.RunText(federation.Root));
        if (plan.Columns is { } columns)
        {
            ResultFiles.Write(federation.ColumnsFile, ColumnTableText.FormatFile(columns));
        }

        string address = LocalFederation.AddressOf(port);
        void Issue(IssueOrder order, KitSettings settings) =>
            KitDirectory.Create(federation.KitOf(order.Name), authority.Issue(order with { Lifetime = lifetime }), settings);

        Issue(
            new IssueOrder { Role = PeerRole.Seed, Name = LocalFederation.SeedName, Hosts = ["127.0.0.1", "localhost"] },
            new KitSettings { RunFile = plan.HasRun ? federation.RunFile : null, Listen = $"127.0.0.1:{port}", Advertise = address });
        ResultFiles.Append(federation.SeedFile,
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
                Partition = plan.DividesData ? (number + 1, plan.Sites.Count) : null,
            });
            ResultFiles.Append(federation.NodeFileOf(site.Name),
                plan.NodeText(site, federation.KitOf(site.Name)) + InitSandbox.WriteSettings(plan, site));
            federation.ShareColumns(site.Name, federation.ColumnsFile);
        }

        authority.SignAhead().WriteTo(federation.KitOf(LocalFederation.SeedName));
    }

    private void WriteNetwork()
    {
        if (plan.Network is not { } network)
        {
            return;
        }

        string model = !plan.SendsCode ? network.FormatFile(federation.Root)
            : "# `fedactors predict --config` reads this file: the run's script and settings, with this machine's Python.\n"
                + $"include required({HoconText.Quoted(LocalFederation.RunFileName)})\n";
        ResultFiles.Write(federation.NetworkFile, model + (network.Kind != ModelKind.Python ? ""
            : HoconText.Lines(plan.NodeSettings.Where(setting => setting.StartsWith("trainer.", StringComparison.Ordinal)))));
        foreach (InitSite site in plan.SendsCode || plan.NodesIncludeRun ? [] : plan.Sites)
        {
            ResultFiles.Append(federation.NodeFileOf(site.Name),
                $"\ninclude required({HoconText.PathFrom(federation.KitOf(site.Name), federation.NetworkFile)})\n");
        }
    }

    private FederationOptions FirstSite() =>
        TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(federation.NodeFileOf(plan.Sites[0].Name), []))
                .WithDataSet(null)!.Federation;

    private void SendCode(Schema? schema)
    {
        if (!plan.HasRun)
        {
            return;
        }

        InputShape? shape = schema is null ? null : InputShape.Of(schema);
        CodeArchive code = _code.Pack(plan.Run with { Trainer = FirstSite().Trainer }, shape);
        KeepChannels(federation.SeedFile, schema);
        foreach (SiteRecords site in plan.Sites.Select(each => SiteRecords.Read(federation.NodeFileOf(each.Name), [])))
        {
            site.Approve(code, plan.Run.Name, LocalFederation.OperatorName, "fedactors init was given this code");
        }
    }

    private void WriteFirstModel(Schema? schema)
    {
        // The setting goes into the run file, so that fedactors start accepts a copy of it, unless the nodes read that file too.
        string? settings = !plan.NodesIncludeRun ? federation.RunFile : plan.HasRun ? federation.SeedFile : null;
        if (settings is null || plan.AwaitsCode || !plan.Run.Model.IsKnownToSites || !plan.MakesFirstModel)
        {
            return;
        }

        string file = Path.Combine(federation.KitOf(LocalFederation.SeedName), InitCode.FirstModel);
        FederationOptions site = FirstSite() with { Protection = ProtectionOffer.Of(plan.Run.Run) };
        site = site with { Model = site.Model with { From = plan.Run.Model.From } };
        try
        {
            _code.WriteInstalled(schema is null ? site : ForRun(site, schema), file);
        }
        catch (MalformedInputException) when (schema is { Picture: { } shape })
        {
            // The network may expect another shape than the one that init chose.
            ErrorLine.Warn([InitImages.Explain(shape)]);
            throw;
        }

        ResultFiles.Append(settings, "\n# A seed node does not run your code, so it loads the initial model from a file.\n"
            + $"model.from = {HoconText.PathFrom(Path.GetDirectoryName(settings)!, file)}\n");
        KeepChannels(settings, schema);
    }

    /// <summary>A run that starts from a file reads three channels, unless it knows that the file was made for one.</summary>
    private static void KeepChannels(string settings, Schema? schema)
    {
        if (schema is { Picture.Channels: 1 })
        {
            ResultFiles.Append(settings, $"model.made-for = {HoconText.Quoted($"{InputShape.Of(schema)}")}\n");
        }
    }

    /// <summary>Adds to a site's options what its node will receive from the seed node.</summary>
    private FederationOptions ForRun(FederationOptions site, Schema schema) => site with
    {
        Seed = plan.Run.Seed,
        Model = ModelTerms.Of(plan.Run.Model).Over(site.Model) is var model && model.IsOfSiteCode
            ? ScriptInputs.Over(ScriptInputs.Of(plan.Run.Model), model) : model,
        Data = site.Data with
        {
            Request = plan.Run.Data.RequestForSites,
            AgreedSchema = plan.HasImages ? schema : InitTables.WithRareClasses(plan, plan.Sites[0], schema),
        },
    };

    private static void Remove(LocalFederation federation, bool keepsRoot)
    {
        foreach (string directory in ((string[])[federation.Authority, federation.Kits]).Where(Directory.Exists))
        {
            Directory.Delete(directory, recursive: true);
        }

        if (Directory.Exists(federation.Root))
        {
            File.Delete(federation.RunFile);
            File.Delete(federation.NetworkFile);
            File.Delete(federation.ColumnsFile);
            if (!keepsRoot)
            {
                Directory.Delete(federation.Root);
            }
        }
    }
}
