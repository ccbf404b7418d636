using FedActors.Network.Joining;

namespace FedActors.Cli.Joining;

/// <summary><c>fedactors join</c>: turns an invitation into a kit.</summary>
internal static class JoinCommand
{
    private static readonly Option<string[]> Approved = Options.Several("--approve", "VERSION",
        "Approve a project without a prompt, by the 12-digit version at the top of its summary.");

    private static readonly Option<string?> DefaultProject =
        Options.Text("--project", "NAME", "For a person: the project of runs that name none.");

    public static Command Build()
    {
        var line = new Argument<string>("LINE") { Description = "The invitation, or - to read it from standard input." };
        Option<string?> to = Options.Text("--to", "DIR", "A new directory for the kit. Default: the name in the invitation.");
        Option<string?> data = Options.Text("--data", "FILE", "The site's table or image folder. Joining does not read it.");
        Option<string[]> set = Options.SettingChanges("A setting for the site, for example --set node.policy.approval=manual.");
        return new DocumentedCommand("join", "Accept an invitation: create a key on this machine and write a kit. "
            + "A site's steward is then asked to approve each project that includes the site.",
            "fedactors join LINE --data patients.csv") { line, to, data, set, Approved, DefaultProject }.Does(parsed =>
        {
            var invitation =
                Invitation.Parse(parsed.GetValue(line) is not "-" and { } given ? given : Console.In.ReadLine() ?? "");
            string kit = parsed.GetValue(to) ?? invitation.Name;
            OutputPlace.RequireDirectory("--to", kit);
            string settings = SiteSettings(invitation, kit, parsed.GetValue(data), parsed.GetValue(set)!)
                + ProjectSetting(invitation.Role, parsed);
            SeedProxy? proxy = SeedProxy.Of(SeedProxy.Environment, Environment.GetEnvironmentVariable);
            Newcomer newcomer =
                Newcomer.BeginAsync(invitation, kit, proxy, TimeProvider.System, default, ErrorLine.WarnOnce).GetAwaiter()
                    .GetResult();
            Polling.Until(() => newcomer.AskAsync(default), invitation.Expires,
                $"the administrator, whose `fedactors invite {invitation.Name}` must be running");
            string file = Path.Combine(kit, KitDirectory.ConfigurationFile(invitation.Role));
            File.AppendAllText(file, settings);
            PeerIdentity self = SiteKit.Load(kit).Identity;
            Console.Out.WriteLine($"Joined '{self.Federation}' as {self}. The kit is in {kit}; keep {SiteKit.KeyFile} secret.");
            if (self.Role == PeerRole.Node)
            {
                OfferProjects(kit, file, parsed.GetValue(Approved)!);
            }

            Console.Out.WriteLine(self.Role != PeerRole.Node ? $"Next: {CommandText.Of("project", "list", "--kit", kit)}"
                : $"The site takes part in every run without a project, unless node.policy in {file} says otherwise.\n"
                    + $"Next{(parsed.GetValue(data) is null ? ", once that file describes the site's data" : "")}: "
                    + CommandText.Of("node", "--kit", kit));
        });
    }

    private static void OfferProjects(string kit, string file, string[] approved)
    {
        try
        {
            using var cluster = ClusterConnection.Open(file, [], []);
            new ProjectConsent(cluster.Site!, kit, Console.IsInputRedirected ? null : Console.In, Console.Out)
                .Ask(cluster.Signer.Projects(cluster), approved);
        }
        catch (Exception error) when (error is NoSeedException or ProblemException)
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
        NodeReader.Read(ConfigurationLoader.Parse(
            $"node.seeds = [{HoconText.Quoted(invitation.Addresses[0])}]\n{text}", "--set", []));
        return text;
    }
}
