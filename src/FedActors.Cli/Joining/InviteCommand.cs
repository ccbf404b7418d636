using FedActors.Network.Joining;

namespace FedActors.Cli.Joining;

/// <summary><c>fedactors invite</c>: opens an invitation for each name, and certifies the guests in any order.</summary>
internal static class InviteCommand
{
    private const int HoursDefault = 24, HoursMax = 720;

    public static Command Build()
    {
        var names = new Argument<string[]>("NAME[:ROLE]")
        {
            Description = "The name of each new site or person (a-z, 0-9 and hyphen; a site's may be in any script) and, if it "
                + "differs from --role, their role.",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<string?> role = Options.Text("--role", "ROLE",
            "node (a site; the default), researcher, auditor or operator.");
        role.CompletionSources.Add("node", "researcher", "auditor", "operator");
        Option<double?> hours = Options.Positive("--hours", $"How long the invitations are valid. Default: {HoursDefault}.");
        var command = new DocumentedCommand("invite",
            "Print a line for each site or person, with which they can join once, and wait for them.",
            "fedactors invite north south rita:researcher --ca hospitals/ca",
            "fedactors invite rita --role researcher --ca ca --kit kits/olga") { names, role, hours };
        return AuthorityCommands.Connected(command, (parsed, authority, seeds, registrar) =>
        {
            TimeSpan lifetime = parsed.GetValue(hours) is not > HoursMax
                ? TimeSpan.FromHours(parsed.GetValue(hours) ?? HoursDefault)
                : throw new UsageException($"--hours is {parsed.GetValue(hours)}; allowed: up to {HoursMax}.");
            IssueOrder[] guests = Parse(parsed.GetValue(names)!, KitCommands.RoleOf(parsed.GetValue(role) ?? "node"));
            Invitation[] open = [.. NotJoined(guests, authority.Read(), registrar).Select(guest =>
                registrar.InviteAsync(guest.Role, guest.Name, lifetime, default).GetAwaiter().GetResult())];
            ErrorLine.Warn(!seeds.Seeds.All(seed => new Uri(seed).IsLoopback) ? []
                : AuthorityCommands.Around(authority) is var local && File.Exists(local.RunFile)
                    && Directory.Exists(local.OperatorKit) ? [LocalFederation.Limits]
                : [$"{open[0].Seeds} works only on this machine. For another one, pass --seed with a public address."]);
            Print(open);
            Await(new(open), registrar);
        });
    }

    private static IssueOrder[] Parse(string[] arguments, PeerRole usual)
    {
        if (Array.Find(arguments, each => each.StartsWith("--", StringComparison.Ordinal)) is { } option)
        {
            throw new UsageException($"unknown option '{option}'. See fedactors invite --help.");
        }

        IssueOrder[] guests =
        [
            .. from parts in arguments.Select(each => each.Split(':', 2))
               let role = parts.Length == 2 ? KitCommands.RoleOf(parts[1], $"the role of {parts[0]}") : usual
               select new IssueOrder { Name = SiteNames.Require("NAME", parts[0], role), Role = role },
        ];
        return guests.Any(guest => guest.Role == PeerRole.Seed)
            ? throw new UsageException("a seed node cannot be invited. Use `fedactors provision issue`.")
            : guests.GroupBy(guest => guest.Name).FirstOrDefault(same => same.Count() > 1) is { } repeated
            ? throw new UsageException($"{repeated.Key} is listed twice. Give each kit a different name.") : guests;
    }

    /// <summary>Validates all guests before the first is invited, and skips those whom an interrupted command admitted.</summary>
    private static IssueOrder[] NotJoined(IssueOrder[] guests, AuthorityIndex index, Registrar registrar)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        IssueOrder[] resumed = [.. guests.Where(guest => registrar.Find(guest.Name) is not null)];
        IssueOrder[] joined = [.. guests.Except(resumed)
            .Where(guest => index.Of(guest.Name).Any(each => each.Role == guest.Role && each.IsInForce(now)))];

        // If nobody is left to invite, the rules say why.
        IssueOrder[] wanted = joined.Length == guests.Length ? guests : [.. guests.Except(joined)];
        wanted.Except(resumed).ToList().ForEach(guest => IssueRules.Accept(index, guest, now));
        ErrorLine.Warn(joined.Select(guest => $"{guest.Name} has already joined, and gets no new line."));
        ErrorLine.Warn(resumed.Select(guest => $"resuming the open invitation of {guest.Name}, with its expiry time."));
        return wanted;
    }

    private static void Print(Invitation[] open)
    {
        foreach (Invitation invitation in open)
        {
            Console.Error.WriteLine(
                $"Send this line to {invitation.Name} privately. It works once, until {invitation.Expires:u}.");
            Console.Out.WriteLine(
                $"fedactors join {(invitation.Line.Contains('[') ? $"\"{invitation.Line}\"" : invitation.Line)}");
        }

        Console.Error.WriteLine("Leave this command running."
            + (open.Any(each => each.Role == PeerRole.Node) ? " A site adds --data FILE --start to its line." : ""));
    }

    private static void Await(Queue<Invitation> open, Registrar registrar)
    {
        List<string> lapsed = [];
        async Task<bool> AnswerAllAsync()
        {
            foreach (Invitation invitation in open.ToArray())
            {
                if (registrar.Find(invitation.Name) != invitation)
                {
                    lapsed.Add(invitation.Name);
                    ErrorLine.Warn(open.Count > 1 ? [$"the invitation of {invitation.Name} is expired, used or withdrawn."] : []);
                }
                else if (await registrar.AnswerAsync(invitation, default))
                {
                    Console.Error.WriteLine($"{invitation.Name} has joined.");
                }
                else
                {
                    open.Enqueue(invitation);
                }

                // If the seed node limits the rate, the next pass continues where this one has failed.
                open.Dequeue();
            }

            return open.Count == 0;
        }

        Polling.Until(AnswerAllAsync, open.Max(each => each.Expires),
            () => $"{string.Join(", ", open.Select(each => each.Name))} to join");
        Console.Error.WriteLine(lapsed is [] ? "Certificates renew themselves until you run `fedactors revoke`."
            : throw new MalformedInputException(
                $"the invitation of '{string.Join("', '", lapsed)}'", "it is expired, used or withdrawn."));
    }
}
