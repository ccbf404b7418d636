namespace FedActors.Runs.Models;

/// <summary>Matches the script or module that a configuration names with what a model file records about its training.</summary>
internal static class TrainedCode
{
    /// <summary>Returns the options with which the code can run the model, and warns of what differs.</summary>
    public static FederationOptions Match(ModelCard card, FederationOptions run, MessageSink messages)
    {
        WarnOfOtherCode(card, run, messages);
        return UseTrainedSettings(card, run, messages);
    }

    private static void WarnOfOtherCode(ModelCard card, FederationOptions run, MessageSink messages)
    {
        if (card.Code is not { } digest || run.Model is not { IsAdapted: false, CodeFile: { } file })
        {
            return;
        }

        if (!CodePacker.HasDigest(run.Model, digest))
        {
            string export = CommandText.Of("model", "export", "--run", card.RunId ?? "NAME", "--format", "code", "--to", "DIR");
            messages.Warn($"{file} with its modules, model.files and model.class is not the code that trained this model "
                + $"({ShownText.Shorten(digest, 12, "")}), so the predictions may be wrong. To get that code: {export}");
        }
    }

    /// <summary>The weights fit only the settings of their training. A value can name a file, so they are shown.</summary>
    private static FederationOptions UseTrainedSettings(ModelCard card, FederationOptions run, MessageSink messages)
    {
        if (card.Settings is not { } trained || trained == run.Model.Settings)
        {
            return run;
        }

        messages.Warn($"the code gets the model.settings that the model file records: {trained}. To override one, set it in "
            + "trainer.settings.");
        return run with { Model = run.Model with { Settings = trained } };
    }
}
