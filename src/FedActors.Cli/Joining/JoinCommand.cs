using FedActors.Network.Joining;

namespace FedActors.Cli.Joining;

/// <summary><c>fedactors join</c>: turns an invitation into a kit.</summary>
internal static class JoinCommand
{
    public static Command Build()
    {
        var line = new Argument<string>("LINE") { Description = "The invitation, or - to read it from standard input." };
        Option<string?> to = Options.Text("--to", "DIR", "A new directory for the kit. Default: the name in the invitation.");
        Option<string?> data = Options.Text("--data", "FILE", "The site's table or image folder. Joining does not read it.");
        Option<string[]> set = Options.SettingChanges("A setting for the site, for example --set node.policy.approval=manual.");
        return new DocumentedCommand("join", "Accept an invitation: create a key on this machine and write a kit.",
            "fedactors join LINE --data patients.csv") { line, to, data, set }.Does(parsed =>
        {
            var invitation =
                Invitation.Parse(parsed.GetValue(line) is not "-" and { } given ? given : Console.In.ReadLine() ?? "");
            string kit = parsed.GetValue(to) ?? invitation.Name;
            OutputPlace.RequireDirectory("--to", kit);
            string settings = SiteSettings(invitation, kit, parsed.GetValue(data), parsed.GetValue(set)!);
            SeedProxy? proxy = SeedProxy.Of(SeedProxy.Environment, Environment.GetEnvironmentVariable);
            Newcomer newcomer =
                Newcomer.BeginAsync(invitation, kit, proxy, TimeProvider.System, default).GetAwaiter().GetResult();
            Polling.Until(() => newcomer.AskAsync(default), invitation.Expires,
                $"the administrator, whose `fedactors invite {invitation.Name}` must be running");
            string file = Path.Combine(kit, KitDirectory.ConfigurationFile(invitation.Role));
            File.AppendAllText(file, settings);
            PeerIdentity self = SiteKit.Load(kit).Identity;
            Console.Out.WriteLine($"Joined '{self.Federation}' as {self}. The kit is in {kit}; keep {SiteKit.KeyFile} secret.");
            Console.Out.WriteLine(self.Role != PeerRole.Node ? $"Next: {CommandText.Of("runs", "--kit", kit)}"
                : $"The site takes part in every run unless node.policy in {file} says otherwise.\n"
                    + $"Next{(parsed.GetValue(data) is null ? ", once that file describes the site's data" : "")}: "
                    + CommandText.Of("node", "--kit", kit));
        });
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
        NodeReader.Read(HoconText.Parse($"node.seeds = [{HoconText.Quoted(invitation.Addresses[0])}]\n{text}", "--set", []));
        return text;
    }
}
