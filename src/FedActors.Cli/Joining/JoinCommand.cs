using FedActors.Network.Joining;

namespace FedActors.Cli.Joining;

/// <summary><c>fedactors join</c>: turns an invitation into a kit and, on request, into a running node.</summary>
internal static class JoinCommand
{
    // Holds the public id of the invitation that made a kit.
    private const string OriginFile = "invitation.id", SavedFile = "join.settings";

    private static readonly Option<bool> Start = Options.Flag("--start", "For a site: run its node after joining. Repeat the "
        + "same command to run it again; new values of --data and --set are then saved in the kit.");

    private static readonly Option<string[]> Approved = Options.Several("--approve", "VERSION",
        "Approve a project without a prompt, by the 12-digit version at the top of its summary.");

    private static readonly Option<bool> Consent = Options.Flag("--consent", "For a site: consent, without a prompt, that masked "
        + "runs add this site or do without it while it is absent. That reveals the site's totals.");

    private static readonly Option<bool> NoConsent = Options.Flag("--no-consent", "For a site: refuse that, without a prompt.");

    private static readonly Option<string?> DefaultProject =
        Options.Text("--project", "NAME", "For a person: the project of runs that name none.");

    public static Command Build()
    {
        var line = new Argument<string>("LINE") { Description = "The invitation, or - to read it from standard input." };
        Option<string?> to = Options.Text("--to", "DIR", "A new directory for the kit. Default: the name in the invitation.");
        Option<string?> data = Options.Text("--data", "FILE", "The site's table or image folder. Joining only checks it here.");
        Option<string[]> set = Options.SettingChanges("A setting for the site, for example --set node.policy.approval=manual.");
        return new DocumentedCommand("join", "Accept an invitation: create a key on this machine and write a kit. "
            + "A site's steward is then asked to approve each project that includes the site.",
            "fedactors join LINE --data patients.csv --start", "fedactors join LINE")
        {
            line, to, data, Start, set, Consent, NoConsent, Approved, DefaultProject,
        }.Does(parsed =>
        {
            var invitation =
                Invitation.Parse(parsed.GetValue(line) is not "-" and { } given ? given : Console.In.ReadLine() ?? "");
            string kit = parsed.GetValue(to) ?? invitation.Name;
            OutputPlace.RequireDirectory("--to", kit);
            string settings = SiteSettings(invitation, kit, parsed.GetValue(data), parsed.GetValue(set)!)
                + ProjectSetting(invitation.Role, parsed);
            string file = Path.Combine(kit, KitDirectory.ConfigurationFile(invitation.Role));
            bool? consents = ReadConsent(invitation.Role, parsed);
            if (parsed.GetValue(Start))
            {
                return RunNode(invitation, kit, file, settings, parsed.GetValue(Approved)!, consents);
            }

            Join(invitation, kit, file, settings, parsed.GetValue(Approved)!, consents);
            Console.Out.WriteLine(invitation.Role switch
            {
                PeerRole.Node => $"Next{(parsed.GetValue(data) is null ? $", once {file} describes the site's data" : "")}: "
                    + CommandText.Of("node", "--kit", kit),
                PeerRole.Auditor => $"Next: {CommandText.Of("project", "list", "--kit", kit)}",
                _ => $"Next: {CommandText.Of("start", "--label", "COLUMN", "--wait", "--to", "out", "--kit", kit)}\n"
                    + $"Your projects: {CommandText.Of("project", "list", "--kit", kit)}",
            });
            return ExitCode.Done;
        });
    }

    private static bool? ReadConsent(PeerRole role, ParseResult parsed) =>
        (parsed.GetValue(Consent), parsed.GetValue(NoConsent)) switch
        {
            (false, false) => null,
            (true, true) => throw new UsageException("--consent and --no-consent contradict each other; remove one of them."),
            _ when role != PeerRole.Node => throw new UsageException("--consent and --no-consent are only for sites."),
            (var consents, _) => consents,
        };

    private static int RunNode(Invitation invitation, string kit, string file, string settings, string[] approved, bool? consents)
    {
        if (invitation.Role != PeerRole.Node)
        {
            throw new UsageException($"--start runs a site's node, but the role is {JsonAnswer.Word(invitation.Role)}.");
        }

        if (KitFiles.Read(kit, OriginFile) == invitation.Id)
        {
            Resume(kit, file, settings, approved);
            RepeatConsent(kit, file, consents);
        }
        else if (Parse(invitation, settings) is var stated && (stated.HasValue("data") || stated.HasValue("node.data-sets")))
        {
            Join(invitation, kit, file, settings, approved, consents);
        }
        else
        {
            throw new UsageException("--start needs the site's data. Add --data FILE.");
        }

        Console.Out.WriteLine(
            $"Starting the node. To start it again, repeat this command or run: {CommandText.Of("node", "--kit", kit)}");
        return AbsentCommands.RunHost("node", ["--kit", kit]);
    }

    private static void Join(Invitation invitation, string kit, string file, string settings, string[] approved, bool? consents)
    {
        NodeOptions? node =
            invitation.Role == PeerRole.Node ? TabularSettings.Reader.ReadNode(Parse(invitation, settings)) : null;
        JoinedTable table = node is null ? JoinedTable.None : JoinedTable.Inspect(node, Parse(invitation, settings), kit);
        SeedProxy? proxy = SeedProxy.Of(node?.Proxy ?? SeedProxy.Environment, Environment.GetEnvironmentVariable);
        Newcomer newcomer = Newcomer.BeginAsync(invitation, kit, proxy, TimeProvider.System, default, Terminal.Errors.WarnOnce)
            .GetAwaiter().GetResult();
        Polling.Until(() => newcomer.AskAsync(default), invitation.Expires,
            () => $"the operator, whose `fedactors invite {invitation.Name}` must be running");
        AppendSettings(file, settings + table.Settings,
            (Path.Combine(kit, SavedFile), settings), (Path.Combine(kit, OriginFile), invitation.Id));
        PeerIdentity self = SiteKit.Load(kit).Identity;
        Console.Out.WriteLine($"Joined '{self.Federation}' as {self}. The kit is in {kit}; keep {SiteKit.KeyFile} secret.");
        if (node is not null)
        {
            Console.Out.WriteLine(
                $"The site takes part in every run without a project, unless node.policy in {file} says otherwise.");
            PermissionNotice.DescribeSite(node.Rules.Permissions, newcomer.Sites).ToList().ForEach(Console.Out.WriteLine);
            table.Lines.ToList().ForEach(line => Console.Out.WriteLine(Screen.Printable(line)));
            if (consents is not null || !node.Rules.PermitsOwnSums)
            {
                AskConsent(kit, file, consents);
            }

            table.AskForAllowances(file, AllowanceQuestion.AtTerminal);
            OfferProjects(kit, file, approved);
            OfferUnmasked(node.Rules, file);
        }
    }

    private static void OfferUnmasked(DataSetRules rules, string file)
    {
        bool isDecided = rules.Permissions.HasFlag(SitePermissions.UnmaskedUpdates)
            || rules is { Approval: ApprovalMode.Manual } or { Policy.EncryptionRequired: true };
        if (!isDecided && UnmaskedQuestion.Ask(file, Console.IsInputRedirected ? null : Console.In, Console.Out))
        {
            AppendSettings(file, $"\n{UnmaskedNotice.Settings}");
        }
    }

    private static void AskConsent(string kit, string file, bool? stated)
    {
        if (ConsentQuestion.Ask(stated, kit, Console.IsInputRedirected ? null : Console.In, Console.Out) is { } consents)
        {
            using var statements = new StatementSender(SiteRecords.Read(file, []).ReadNode(), file, []);
            statements.Consent(consents, Environment.UserName, "decided when the site joined");
        }
    }

    /// <summary>A repeated command does not replace a decision, because the steward may have changed it since.</summary>
    private static void RepeatConsent(string kit, string file, bool? stated)
    {
        if (stated is null)
        {
            return;
        }

        bool? decided = new Approvals(SiteRecords.Read(file, []).State).FindConsent();
        if (decided is null)
        {
            AskConsent(kit, file, stated);
        }
        else if (decided != stated)
        {
            ErrorLine.Warn([$"the site has decided otherwise, and that stays. {ChangeDecisions.ConsentCommand} changes it."]);
        }
    }

    /// <summary>Needs no seed node, and repeats no approval, because the steward may have withdrawn it since.</summary>
    private static void Resume(string kit, string file, string settings, string[] approved)
    {
        FileOwner.RequireNotForeign(kit);
        ErrorLine.Warn(approved is [] ? [] : ["--approve applies only when the site joins. Use `fedactors site approve` now."]);
        Console.Out.WriteLine($"The site has already joined; its kit is in {kit}.");
        if (settings == "" || KitFiles.Read(kit, SavedFile) == settings)
        {
            Console.Out.WriteLine($"The settings in {file} apply, including any edits.");
        }
        else
        {
            AppendSettings(file, $"\n{settings}", (Path.Combine(kit, SavedFile), settings));
            Console.Out.WriteLine($"This command's settings are now at the end of {file}. Other settings there still apply.");
        }
    }

    /// <param name="records">The files that tell a repeated command that this has been done.</param>
    private static void AppendSettings(string file, string settings, params (string Path, string Text)[] records)
    {
        using var files = new ResultFiles();
        files.AddLonger(file, settings);
        Array.ForEach(records, record => files.Add(record.Path, record.Text));
        files.Commit();
    }

    private static ConfigSection Parse(Invitation invitation, string settings) =>
        ConfigurationLoader.Parse($"node.seeds = [{HoconText.Quoted(invitation.Addresses[0])}]\n{settings}", "--set", []);

    private static void OfferProjects(string kit, string file, string[] approved)
    {
        try
        {
            using var cluster = ClusterConnection.Open(file, [], [], Terminal.Errors);
            new ProjectConsent(cluster.Site!, kit, Console.IsInputRedirected ? null : Console.In, Console.Out)
                .Ask(cluster.Signer.ListProjects(cluster), approved);
        }
        catch (Exception error) when (Reply.Classify(error) is not null)
        {
            throw new MalformedInputException("the projects", $"{error.Message.TrimEnd('.')}. The kit is complete, but nothing "
                + $"is approved; {CommandText.Of("project", "list", "--kit", kit)} tries again.");
        }
    }

    /// <summary>Validates the options for projects before the invitation is used up, and returns the kit's setting.</summary>
    private static string ProjectSetting(PeerRole role, ParseResult parsed)
    {
        (string[] versions, string? name) = (parsed.GetValue(Approved)!, parsed.GetValue(DefaultProject));
        string? mistake = versions is not [] && role != PeerRole.Node ? "--approve is only for sites."
            : Array.Find(versions, each => each.Length != RequestStatus.ShortDigits || !each.All(char.IsAsciiHexDigitLower))
                is { } other ? $"--approve is {other}; expected the version that `fedactors project add` printed."
            : name is null ? null
            : role is not (PeerRole.Researcher or PeerRole.Operator) ? "--project is only for people who start runs."
            : SiteNames.IsName(name) ? null : $"--project is {name}; expected {PeerUrn.NameRule}.";
        return mistake is not null ? throw new UsageException(mistake)
            : name is null ? "" : $"operator.project = {HoconText.Quoted(name)}\n";
    }

    /// <summary>Validates the site's settings before the invitation is used up, and returns them as text.</summary>
    private static string SiteSettings(Invitation invitation, string kit, string? data, string[] changes)
    {
        if (data is null && changes is [])
        {
            return "";
        }

        if (invitation.Role != PeerRole.Node)
        {
            throw new UsageException($"--data and --set are for sites, but the role is {JsonAnswer.Word(invitation.Role)}.");
        }

        string source = new InitSite(invitation.Name, data).HasImages ? "pictures, pictures.directory" : "csv, csv.file";
        string text = data is null ? ""
            : Path.Exists(data) ? $"data {{ source = {source} = {HoconText.PathFrom(kit, data)} }}\n"
            : throw new UsageException($"--data is {data}, which does not exist.");
        text += HoconText.Lines(changes);
        TabularSettings.Reader.ReadNode(Parse(invitation, text));
        return text;
    }
}
