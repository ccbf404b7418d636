namespace FedActors.Cli.Local;

/// <summary><c>fedactors local</c>: adds, slows, freezes, kills or restores a node while <c>up</c> runs.</summary>
internal static class LocalCommand
{
    private static readonly string[] Actions = [.. Enum.GetValues<NodeAction>().Select(SettingType.Kebab)];

    public static Command Build()
    {
        var directory = new Argument<string>("DIR") { Description = "The directory in which fedactors up is running." };
        var action = new Argument<string>("ACTION") { Description = $"One of {string.Join(", ", Actions)}." };
        var site = new Argument<string>("SITE[=FILE]")
        {
            Description = "The site's name. With add, also its table or image folder, unless the sites use generated data.",
        };
        Option<double?> speed = Options.Positive("--speed", "With add or slow: the node's speed in examples per second.");
        Option<string[]> set = Options.SettingChanges(
            "With add: a setting of the new site, such as the folder that a run's code reads. The others are the first site's.");
        return new DocumentedCommand(
            "local",
            "Add, slow, freeze, kill or restore a node while fedactors up runs. Restore undoes slow, freeze and kill.",
            "fedactors local trial add dora --speed 500",
            "fedactors local study add west=west.csv",
            "fedactors local trial slow ben --speed 250",
            "fedactors local trial freeze ben",
            "fedactors local trial kill ben",
            "fedactors local trial restore ben")
        {
            directory, action, site, speed, set,
        }.Does(parsed => Run(
            new LocalFederation(parsed.GetValue(directory)!),
            new NodeOrder(ParseAction(parsed.GetValue(action)!), parsed.GetValue(site)!, parsed.GetValue(speed)),
            parsed.GetValue(set) ?? []));
    }

    private static NodeAction ParseAction(string word)
    {
        string nearest = Names.Nearest(word, Actions) is { } near ? $" Did you mean {near}?" : "";
        return Actions.Contains(word) ? Enum.Parse<NodeAction>(word, ignoreCase: true)
            : throw new UsageException($"the action is '{word}'; expected one of {string.Join(", ", Actions)}.{nearest}");
    }

    private static void Run(LocalFederation federation, NodeOrder order, string[] settings)
    {
        if (order is { Action: NodeAction.Slow, Speed: null })
        {
            throw new UsageException("slow needs a speed in examples per second, for example --speed 250.");
        }

        if (order is { Action: not (NodeAction.Add or NodeAction.Slow), Speed: not null })
        {
            throw new UsageException("--speed applies only to add and slow.");
        }

        if (order.Action != NodeAction.Add && settings.Length > 0)
        {
            throw new UsageException($"--set applies only to add. Edit {federation.NodeFileOf(order.Name)} instead.");
        }

        var folder = new ControlFolder(federation);
        federation.RequireOwn();
        folder.RequireServed();
        if (order.Action == NodeAction.Add)
        {
            InitSite site = InitSite.ParseAll([order.Name])[0];
            new AddedSite(federation, site) { Settings = settings }.WriteKit(order.Speed);
            order = order with { Name = site.Name };
        }

        NodeAnswer answer = folder.Ask(order, Terminal.Errors);
        Console.Out.WriteLine(Screen.Printable(answer.IsDone ? answer.Text : throw new UsageException(answer.Text)));
    }
}
